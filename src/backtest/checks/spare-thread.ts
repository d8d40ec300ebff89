// The whole reruns need nothing of the backtest's record, so a sweep's thread can make them beside it.
import { swarmOf } from "../../runs/inputs/swarm-module.ts";
import { JOB_COUNTS, jobBytesOf, jobSizeOf } from "../../runs/watchdog/job-size.ts";
import { MACHINE_BYTES } from "../../runs/watchdog/memory-meter.ts";
import { advisersOf } from "../advice/advised.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { ownServicesOf, unrecordedModelOf } from "../model-calls/paid-calls.ts";
import type { BacktestSettings } from "../settings.ts";
import { sweepInputsOf } from "../sweep/run-variant.ts";
import { SweepThread } from "../sweep/sweep-thread.ts";
import type { WholeChange } from "./subject.ts";

/** A thread takes a second to start and to compile the engine, so it is for runs that will take this much longer. */
const REMAINING_MS_MIN = 2_000;
/** The first bars are slow, and tell little about the rest. */
const ELAPSED_MS_MIN = 500;
/** A thread gets a copy of the user's tables, and joins them to the markets anew. With more rows that costs what it saves. */
const OWN_ROWS_MAX = 500_000;
/** A second run needs as much memory again. */
const MEMORY_SHARE_MAX = 1 / 4;

/** Makes reruns of one strategy on candles ahead of their checks. It changes nothing but the time. */
export class SpareThread implements AsyncDisposable {
  readonly #closing = new AbortController();
  readonly #thread: SweepThread;
  readonly #settings: BacktestSettings;
  /** By change, as JSON. */
  readonly #returns = new Map<string, Promise<number | undefined>>();
  #last: Promise<unknown> | undefined;
  #firstProgressMs: number | undefined;

  /** @returns undefined if a rerun may cost money, or needs much more than a strategy's file and candles */
  static open(file: string, inputs: BacktestInputs, settings: BacktestSettings): SpareThread | undefined {
    const { agent, bars, book } = inputs;
    const hasServices = ownServicesOf(inputs).length > 0;
    const mayPay = hasServices || advisersOf(agent).length > 0 || unrecordedModelOf(file) !== undefined;
    const isPlain = swarmOf(agent) === undefined && bars.kind === "candles" && book === undefined;
    const ownRows = (bars.source?.extra ?? []).reduce((sum, { timeMs }) => sum + timeMs.length, 0);
    return isPlain && !mayPay && ownRows <= OWN_ROWS_MAX ? new SpareThread(file, inputs, settings) : undefined;
  }

  private constructor(file: string, inputs: BacktestInputs, settings: BacktestSettings) {
    this.#thread = new SweepThread(sweepInputsOf(file, inputs, settings), this.#closing.signal, 2);
    this.#settings = settings;
  }

  get hasStarted(): boolean {
    return this.#last !== undefined;
  }

  /** Starts the rerun with a delay once the backtest has turned out to be long. */
  onProgress(share: number): void {
    if (this.hasStarted) return;
    this.#firstProgressMs ??= performance.now();
    const elapsedMs = performance.now() - this.#firstProgressMs;
    if (elapsedMs < ELAPSED_MS_MIN || elapsedMs * (1 - share) < REMAINING_MS_MIN * share) return;
    const bytes = Math.max(process.memoryUsage.rss(), jobBytesOf(jobSizeOf(JOB_COUNTS)));
    if (bytes < MEMORY_SHARE_MAX * MACHINE_BYTES) this.start({ delayBars: this.#settings.delayBars + 1 });
  }

  /** The first one starts at once, also while this thread is busy. Later ones wait for their turn. */
  start(change: WholeChange): void {
    const rerun = this.#last?.then(() => this.#run(change)) ?? this.#run(change);
    this.#returns.set(JSON.stringify(change), rerun);
    this.#last = rerun;
  }

  /** @returns undefined if that rerun was not started, or has failed. The check then makes it, and says why it fails. */
  async returnWith(change: WholeChange): Promise<number | undefined> {
    return this.#returns.get(JSON.stringify(change));
  }

  stop(): void {
    this.#closing.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
    await this.#last;
    await this.#thread.close();
  }

  async #run(rerun: WholeChange): Promise<number | undefined> {
    const answer = await this.#thread.run({ parameters: {}, seed: this.#settings.seed, rerun }).catch(() => undefined);
    return answer === undefined || "failure" in answer ? undefined : (answer.performance.totalReturn ?? undefined);
  }
}
