import { keepTables } from "../../runs/python/kept-tables.ts";
import type { RunAnswer, RunTask, SweepInputs } from "./run-variant.ts";
import { SweepThread } from "./sweep-thread.ts";
import type { AskModel } from "../model-calls/answers.ts";

/** A batch should take about this long. Its runs show as progress, and reach the cache, only at its end. */
const BATCH_MS = 200;
const BATCH_RUNS_MAX = 32;

/** Where a backtest runs: on a thread or on another machine. Only a sweep asks about warm-ups. */
export type Lane = Pick<SweepThread, "run"> & Partial<Pick<SweepThread, "runBatch" | "askWarmUp" | "close">>;

/** Who runs a command's many backtests. */
export interface Workers {
  readonly inputs: SweepInputs;
  readonly workers: number;
  /** Replaces the threads, and gets `workers` tasks at a time. */
  readonly remote?: Lane | undefined;
  readonly askModel?: AskModel | undefined;
  readonly signal?: AbortSignal;
  readonly onProgress?: (done: number, total: number) => void;
  /** Hears of how many variants a sweep has read the warm-up, before its first run. */
  readonly onDeclared?: (done: number, total: number) => void;
}

export class Lanes implements AsyncDisposable {
  readonly all: readonly Lane[];
  readonly #onProgress: Workers["onProgress"];
  readonly #closing = new AbortController();
  /** For the lanes that run on this thread. */
  readonly #keptTables = keepTables();

  constructor({ inputs, workers, remote, signal, onProgress, askModel }: Workers) {
    const ended = AbortSignal.any([this.#closing.signal, signal ?? this.#closing.signal]);
    this.all = Array.from({ length: workers }, () => remote ?? new SweepThread(inputs, ended, workers, askModel));
    this.#onProgress = onProgress;
  }

  /** @param keep takes what is needed of each answer, so that the rest can be freed */
  runAll<Kept>(tasks: readonly RunTask[], keep: (answer: RunAnswer) => Kept): Promise<Kept[]> {
    let done = 0;
    return inParallel(this.all, tasks, async (task, lane) => {
      const answer = await lane.run(task);
      this.#onProgress?.(++done, tasks.length);
      return keep(answer);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    this.#keptTables[Symbol.dispose]();
    await Promise.all(this.all.map(async (lane) => lane.close?.()));
  }
}

/** Like `inParallel`, but a lane whose work is quick takes more items at a time, while `mayBatch` says so. */
export async function inBatches<Item, Result>(
  lanes: readonly Lane[],
  items: readonly Item[],
  { work, mayBatch }: { work: (batch: Item[], lane: Lane) => Promise<Result[]>; mayBatch: () => boolean },
): Promise<Result[]> {
  const results = new Array<Result>(items.length);
  let next = 0;
  await Promise.all(
    lanes.map(async (lane) => {
      for (let size = 1; next < items.length;) {
        const [first, startMs] = [next, performance.now()];
        next += size;
        const done = await work(items.slice(first, next), lane);
        for (const [at, result] of done.entries()) results[first + at] = result;
        const fitting = Math.floor((size * BATCH_MS) / (performance.now() - startMs));
        size = lane.runBatch !== undefined && mayBatch() ? Math.max(1, Math.min(fitting, 2 * size, BATCH_RUNS_MAX)) : 1;
      }
    }),
  );
  return results;
}

/** Each lane takes the next item once it is free. The results have the items' order. */
export async function inParallel<Place, Item, Result>(
  lanes: readonly Place[],
  items: readonly Item[],
  work: (item: Item, lane: Place) => Promise<Result>,
): Promise<Result[]> {
  const results = new Array<Result>(items.length);
  const queue = items.entries();
  await Promise.all(
    lanes.map(async (lane) => {
      for (const [i, item] of queue) results[i] = await work(item, lane);
    }),
  );
  return results;
}
