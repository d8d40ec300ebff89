import { setFlagsFromString } from "node:v8";

/** Later than a command's imports, whose compile cache depends on the flags, and sooner than V8's first attempt. */
const DELAY_MS = 5_000;
/** Node 26 lacks one of these flags, and would print an error. */
const HAS_FLAGS = process.versions.node.startsWith("24.");

/**
 * V8 compacts the heap of a process that seems idle to it, as a desk that trades in real time does, and stops it for up
 * to 80 ms. With this it collects as usual then, in 10 to 20 ms, and keeps its memory.
 */
export function keepPausesShort(delayMs: number = DELAY_MS): void {
  if (HAS_FLAGS) setTimeout(() => setFlagsFromString("--no-memory-reducer-favors-memory"), delayMs).unref();
}

/**
 * V8's flags for the process of a command. Each full collection in a sweep's thread drops the compiled code that knew an
 * earlier run's objects, so they come only once the heap has 128 MiB. That saves a tenth of a sweep's time.
 */
export function collectorFlagsFor(command: string): string[] {
  return HAS_FLAGS && command === "sweep" ? ["--initial-old-space-size=128"] : [];
}

/**
 * For a run by the clock. V8 would let the young generation grow to 64 MB, and stop the run for 15 ms to collect it.
 * At the size that it has after start-up, that takes 2 to 6 ms.
 */
export function keepYoungGenerationSmall(): void {
  if (HAS_FLAGS) setFlagsFromString("--semi-space-growth-factor=1");
}
