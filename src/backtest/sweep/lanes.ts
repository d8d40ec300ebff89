import { keepTables } from "../../runs/python/kept-tables.ts";
import type { SeriesSupply } from "../luck/series-supply.ts";
import type { RunAnswer, RunTask, SweepInputs } from "./run-variant.ts";
import { SweepThread } from "./sweep-thread.ts";
import type { AskModel } from "../answers.ts";

/** Where a backtest runs: on a thread or on another machine. Only a sweep asks about warm-ups. */
export type Lane = Pick<SweepThread, "run"> & Partial<Pick<SweepThread, "askWarmUp" | "close">>;

/** Who runs a command's many backtests. */
export interface Workers {
  readonly inputs: SweepInputs;
  readonly workers: number;
  /** Replaces the threads, and gets `workers` tasks at a time. */
  readonly remote?: Lane | undefined;
  /** For the luck test of a run with Python's `series=`. */
  readonly series?: SeriesSupply | undefined;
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
