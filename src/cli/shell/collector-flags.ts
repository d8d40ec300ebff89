import { setFlagsFromString } from "node:v8";
import { saveCompiledCode } from "../../loading/compile-cache.ts";

/** Later than a command's imports, whose compile cache depends on the flags, and sooner than V8's first attempt. */
const DELAY_MS = 5_000;
/** V8's flags change between major versions of Node, and an unknown one prints an error. */
const HAS_FLAGS = process.versions.node.startsWith("26.");
/**
 * A portfolio's past and its setup last for a while, from which V8 concludes that all later bars and orders will, and makes
 * them where only a full collection finds them. That costs a backtest of 500 files up to a twentieth of its time.
 */
const YOUNG_OBJECTS = { set: "--no-allocation-site-pretenuring", usual: "--allocation-site-pretenuring" };
/** V8's best compiler takes longer than a short run can win back. With this, only a strategy's own heavy functions reach it. */
const LATE_TURBOFAN = [
  { set: "--invocation-count-for-turbofan=300000", usual: "--invocation-count-for-turbofan=16000" },
  { set: "--no-osr-from-maglev", usual: "--osr-from-maglev" },
];
const SHORT_RUN_BARS = 200_000;
/** In all runs of a job. Much of a short run's time goes into its start, which that compiler does not speed up. */
const SHORT_JOB_BARS = 1_000_000;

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
 * V8's flags for the supervised process of a command that makes many runs. In a young generation of 64 MB, more of a run's
 * objects die before they are moved. Unlike the flags of the old generation, this one leaves the caches of code valid.
 */
export function collectorFlagsFor(command: string): string[] {
  return HAS_FLAGS && ["sweep", "--for-notebook"].includes(command) ? ["--min-semi-space-size=32"] : [];
}

/**
 * Runs a backtest and its checks under V8's flags for that. They are taken back, because the caches of code depend on them.
 * @param bars of all its series; Infinity for a recording of books
 */
export function withBacktestFlags<Result>(bars: number, work: () => Promise<Result>): Promise<Result> {
  return withFlags([YOUNG_OBJECTS, ...(bars < SHORT_RUN_BARS ? LATE_TURBOFAN : [])], work);
}

/** The same for a job of many backtests. @param bars of all its runs */
export function withJobFlags<Result>(bars: number, work: () => Promise<Result>): Promise<Result> {
  return withFlags(bars < SHORT_JOB_BARS ? LATE_TURBOFAN : [], work);
}

/**
 * For the threads that start until it is disposed of. Each full collection drops the compiled code that knew an earlier run's
 * objects, so they come only once a heap has 128 MiB. That saves a fifth of a long sweep's time.
 */
export function giveThreadsRoom(): Disposable {
  if (HAS_FLAGS) setFlagsFromString("--initial-old-space-size=128");
  return { [Symbol.dispose]: () => void (HAS_FLAGS && setFlagsFromString("--initial-old-space-size=0")) };
}

async function withFlags<Result>(wanted: typeof LATE_TURBOFAN, work: () => Promise<Result>): Promise<Result> {
  const changes = HAS_FLAGS ? wanted : [];
  for (const { set } of changes) setFlagsFromString(set);
  try {
    return await work();
  } finally {
    for (const { usual } of changes) setFlagsFromString(usual);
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
