import { readFileSync } from "node:fs";

const TICKS_PER_SECOND = 100;

interface Usage {
  readonly ownTicks: number;
  /** Those of the ended children that the process has waited for. */
  readonly childTicks: number;
  readonly children: readonly string[];
}

/**
 * Counts the CPU time of this process and of all that it starts, on Linux. The system's own count is exact, but loses a
 * process whose parent was killed. Regular looks keep those, but miss each process's last moment. The larger count holds.
 */
export class CpuMeter {
  readonly #living = new Set([String(process.pid)]);
  readonly #lastSeenTicks = new Map<string, number>();
  readonly #countedAtStart = countedTicks(String(process.pid));
  readonly #seenAtStart = this.look();

  /** Call it a few times a second. @returns the ticks of all processes that were ever seen */
  look(): number {
    // A set's loop also visits what is added to it meanwhile.
    for (const pid of this.#living) {
      const usage = usageOf(pid);
      if (usage === undefined) this.#living.delete(pid);
      else this.#lastSeenTicks.set(pid, usage.ownTicks);
      for (const child of usage?.children ?? []) this.#living.add(child);
    }
    return [...this.#lastSeenTicks.values()].reduce((sum, ticks) => sum + ticks, 0);
  }

  /** The CPU seconds since the meter was made. */
  seconds(): number {
    const counted = countedTicks(String(process.pid)) - this.#countedAtStart;
    return Math.max(counted, this.look() - this.#seenAtStart) / TICKS_PER_SECOND;
  }
}

function countedTicks(pid: string): number {
  const usage = usageOf(pid);
  if (usage === undefined) return 0;
  return usage.children.reduce((sum, child) => sum + countedTicks(child), usage.ownTicks + usage.childTicks);
}

/** @returns nothing for a process that has ended */
function usageOf(pid: string): Usage | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [user, system, childUser, childSystem] = fields.slice(11, 15).map(Number);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").match(/\d+/g) ?? [];
    return { ownTicks: user + system, childTicks: childUser + childSystem, children };
  } catch {
    return undefined;
  }
}
