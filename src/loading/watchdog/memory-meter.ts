import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";
import type { CodeOwner } from "./code-owner.ts";
import { JOB_COUNTS, jobBytesOf, jobSizeOf } from "./job-size.ts";

/** Of the machine, or of the container. */
export const MACHINE_BYTES = Math.min(totalmem(), process.constrainedMemory() || Infinity);

/** What the process can count on: the heap's limit, or less on a small machine or in a container. */
export const MEMORY_BYTES = Math.min(getHeapStatistics().heap_size_limit, 0.75 * MACHINE_BYTES);

/** Of the heap and of array buffers. */
export function usedBytes(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/**
 * Finds the agent that leaks a little in each of many calls. All agents share one heap, so this is an estimate: the net
 * growth during each agent's calls. Nobody is blamed until the process is in danger.
 */
export class MemoryMeter {
  readonly #grownBytes = new Map<number, number>();

  isToBlame({ subject, memoryShare }: CodeOwner, bytesBefore: number, bytesAfter: number): boolean {
    const dangerBytes = memoryShare * MEMORY_BYTES;
    const grown = (this.#grownBytes.get(subject) ?? 0) + bytesAfter - bytesBefore;
    this.#grownBytes.set(subject, grown);
    if (bytesAfter < dangerBytes || grown < MEMORY_BYTES / 8) return false;
    // A backtest's fills and plots grow during its strategy's calls too.
    if (bytesAfter - jobBytesOf(jobSizeOf(JOB_COUNTS)) < dangerBytes) return false;
    for (const other of this.#grownBytes.values()) if (other > grown) return false;
    this.#grownBytes.clear();
    return true;
  }
}
