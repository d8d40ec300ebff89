import { setFlagsFromString } from "node:v8";
import { saveCompiledCode } from "../../runs/compile-cache.ts";

/** Later than a command's imports, whose compile cache depends on the flags, and sooner than V8's first attempt. */
const DELAY_MS = 5_000;
/** V8's flags change between major versions of Node, and an unknown one prints an error. */
const HAS_FLAGS = process.versions.node.startsWith("26.");

/**
 * V8 compacts the heap of a process that seems idle to it, as a desk that trades in real time does, and stops it for up
 * to 80 ms. With this it leaves the heap alone then, and keeps its memory.
 */
export function keepPausesShort(delayMs: number = DELAY_MS): void {
  setTimeout(() => setForGood("--memory-reducer-gc-count=0"), delayMs).unref();
}

/**
 * V8 interprets a function until enough others are worth compiling with it, and optimizes it after 400 calls. A desk's
 * order path may take hours to get that far. Call it after the imports.
 */
export function optimizeEarly(): void {
  setForGood(
    "--invocation-count-for-feedback-allocation=1",
    "--baseline-batch-compilation-threshold=0",
    "--invocation-count-for-maglev=20",
    "--minimum-invocations-after-ic-update=20",
  );
}

/**
 * V8's flags for the process of a command. Each full collection in a sweep's thread drops the compiled code that knew an
 * earlier run's objects, so they come only once the heap has 128 MiB. That saves a tenth of a sweep's time.
 */
export function collectorFlagsFor(command: string): string[] {
  return HAS_FLAGS && ["sweep", "stress", "--for-notebook"].includes(command) ? ["--initial-old-space-size=128"] : [];
}

/**
 * A portfolio's past and its setup last for a while, from which V8 concludes that all later bars and orders will, and makes
 * them where only a full collection finds them. That costs a backtest of 500 files up to a twentieth of its time. The flag is
 * taken back because the compile cache of later imports depends on it.
 */
export async function withYoungObjects<Result>(work: () => Promise<Result>): Promise<Result> {
  if (!HAS_FLAGS) return work();
  setFlagsFromString("--no-allocation-site-pretenuring");
  try {
    return await work();
  } finally {
    setFlagsFromString("--allocation-site-pretenuring");
  }
}

/**
 * For a run by the clock, or a long one. V8 would let the young generation grow to 64 MB, and stop the run for 15 ms to collect it.
 * At the size that it has after start-up, that takes 2 to 6 ms.
 */
export function keepYoungGenerationSmall(): void {
  setForGood("--semi-space-growth-factor=1");
}

function setForGood(...flags: readonly string[]): void {
  if (!HAS_FLAGS) return;
  // Code that is taken under other flags is of no use to the next start.
  saveCompiledCode();
  for (const flag of flags) setFlagsFromString(flag);
}
