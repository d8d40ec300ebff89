import { setFlagsFromString } from "node:v8";

/** Later than a command's imports, whose compile cache depends on the flags, and sooner than V8's first attempt. */
const DELAY_MS = 5_000;

/**
 * V8 compacts the heap of a process that seems idle to it, as a desk that trades in real time does, and stops it for up
 * to 80 ms. With this it collects as usual then, in 10 to 20 ms, and keeps its memory.
 */
export function keepPausesShort(delayMs: number = DELAY_MS): void {
  // Node 26 has no such flag, and would print an error.
  if (!process.versions.node.startsWith("24.")) return;
  setTimeout(() => setFlagsFromString("--no-memory-reducer-favors-memory"), delayMs).unref();
}
