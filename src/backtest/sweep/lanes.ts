import { isPythonFile } from "../../loading/python/python-modules.ts";
import { keepTables } from "../../loading/python/kept-tables.ts";
import { UserError } from "../../core/errors.ts";
import { refusalText } from "../../loading/watchdog/connections.ts";
import type { Failure, RunAnswer, RunTask, SweepInputs } from "./run-variant.ts";
import { RUNS_PER_WORKER, SweepThread } from "./sweep-thread.ts";
import { ThreadPayoff } from "./thread-payoff.ts";
import type { Askers } from "../model-calls/answers.ts";

/** A batch should take about this long. On a thread, its runs show as progress, and reach the cache, only at its end. */
const BATCH_MS = 200;
const BATCH_RUNS_MAX = 64;
/** A job in TypeScript that plays more bars than this, in all its runs, takes seconds even with the simplest strategy. */
const SMALL_JOB_BARS_MAX = 10_000_000;

/** Something that takes work. */
interface Place {
  /** If set, it takes no work before this promise is fulfilled. */
  readonly opened?: Promise<void> | undefined;
}

/** Where a backtest runs: on this thread, on another, or on another machine. Only a sweep asks about warm-ups. */
export type Lane = Place & Pick<SweepThread, "run"> & Partial<Pick<SweepThread, "runBatch" | "askWarmUp">>;
export type LocalLane = Pick<SweepThread, "run" | "runBatch" | "askWarmUp">;

/** Who runs a command's many backtests. */
export interface Workers extends Askers {
  readonly inputs: SweepInputs;
  readonly workers: number;
  /** Replaces the threads, and gets `workers` tasks at a time. */
  readonly remote?: Lane | undefined;
  /** Makes the runs on this thread until more threads pay. If it is left out, one other thread makes them until then. */
  readonly here?: LocalLane | undefined;
  /** Is called once, when the job is about to use all its threads. */
  readonly beforeThreads?: () => void;
  /** The option by which the user could let the runs connect to a server. Undefined if they may. */
  readonly unconfirmed?: string | undefined;
  readonly signal?: AbortSignal;
  readonly onProgress?: (done: number, total: number) => void;
  /** Hears of how many variants a sweep has read the warm-up, before its first run. */
  readonly onDeclared?: (done: number, total: number) => void;
}

/** The lanes of one job. The first works alone until its runs show that the others will pay. */
export class Lanes implements AsyncDisposable {
  readonly all: readonly Lane[];
  readonly #threads: readonly SweepThread[];
  readonly #onProgress: Workers["onProgress"];
  readonly #closing = new AbortController();
  /** For the lanes that run on this thread. */
  readonly #keptTables = keepTables();

  /** @param runs how many the job has, at most */
  constructor(given: Workers, runs: number) {
    const { inputs, workers, remote, signal, onProgress, unconfirmed } = given;
    const ended = AbortSignal.any([this.#closing.signal, signal ?? this.#closing.signal]);
    const length = remote === undefined ? workers : 0;
    this.#threads = Array.from({ length }, () => new SweepThread(inputs, ended, workers, given));
    this.#onProgress = onProgress;
    const lanes = remote === undefined ? this.#local(given, runs) : Array.from({ length: workers }, () => remote);
    this.all = unconfirmed === undefined ? lanes : lanes.map((lane) => withoutConnections(lane, unconfirmed));
  }

  #local(given: Workers, runs: number): readonly Lane[] {
    const { here = this.#threads[0], workers, beforeThreads } = given;
    if (!needsThreads(given, runs))
      return openedOnDemand(here, this.#threads, { payoff: new ThreadPayoff(runs, workers), beforeThreads });
    beforeThreads?.();
    return this.#threads;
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
    await Promise.all(this.#threads.map((thread) => thread.close()));
  }
}

/** A lane whose first run that connects to a server ends the whole job. */
function withoutConnections(lane: Lane, option: string): Lane {
  const marked = <Task>(task: Task): Task => ({ ...task, isUnconfirmed: true });
  const checked = <Answer extends object>(answer: Answer): Answer => {
    const { connectedTo } = answer as Partial<Failure>;
    if (connectedTo !== undefined) throw new UserError(refusalText(connectedTo, option));
    return answer;
  };
  const runBatch = lane.runBatch?.bind(lane);
  const askWarmUp = lane.askWarmUp?.bind(lane);
  return {
    opened: lane.opened,
    run: async (task) => checked(await lane.run(marked(task))),
    ...(runBatch && {
      runBatch: (tasks, onAnswer) => runBatch(tasks.map(marked), (answer) => onAnswer(checked(answer))),
    }),
    ...(askWarmUp && { askWarmUp: async (task) => checked(await askWarmUp(marked(task))) }),
  };
}

/** Whether a job should use all threads from its start. Advisers mostly wait, and only a thread's end frees the copies of a script. */
function needsThreads({ inputs, askModel, askService }: Workers, runs: number): boolean {
  if ((askModel ?? askService) !== undefined) return true;
  if (isPythonFile(inputs.agentPath ?? "")) return false;
  const bars = [inputs.bars, ...(inputs.others ?? [])].reduce((sum, { facts }) => sum + facts.count, 0);
  return runs > RUNS_PER_WORKER || runs * bars > SMALL_JOB_BARS_MAX;
}

/** @param first does all the work until the threads pay, and then leaves it to them */
function openedOnDemand(
  first: LocalLane,
  threads: readonly LocalLane[],
  { payoff, beforeThreads }: { readonly payoff: ThreadPayoff; readonly beforeThreads: Workers["beforeThreads"] },
): Lane[] {
  const opening = Promise.withResolvers<void>();
  let leader = first;
  let isOpen = false;
  const onRuns = (count: number): void => {
    if (isOpen || !payoff.paysAfter(count)) return;
    isOpen = true;
    beforeThreads?.();
    leader = threads[0];
    opening.resolve();
  };
  const timed: LocalLane = {
    run: async (task) => {
      payoff.begin();
      const answer = await leader.run(task);
      onRuns(1);
      return answer;
    },
    runBatch: async (tasks, onAnswer) => {
      payoff.begin();
      await leader.runBatch(tasks, onAnswer);
      onRuns(tasks.length);
    },
    askWarmUp: (task) => leader.askWarmUp(task),
  };
  const waiting = threads.slice(1).map((thread): Lane => ({
    opened: opening.promise,
    run: (task) => thread.run(task),
    runBatch: (tasks, onAnswer) => thread.runBatch(tasks, onAnswer),
    askWarmUp: (task) => thread.askWarmUp(task),
  }));
  return [timed, ...waiting];
}

/** Like `inParallel`, but a lane whose work is quick takes more items at a time, while `mayBatch` says so. */
export async function inBatches<Item, Result>(
  lanes: readonly Lane[],
  items: readonly Item[],
  { work, mayBatch }: { work: (batch: Item[], lane: Lane) => Promise<Result[]>; mayBatch: () => boolean },
): Promise<Result[]> {
  const results = new Array<Result>(items.length);
  let next = 0;
  await onceOpened(lanes, async (lane) => {
    for (let size = 1; next < items.length;) {
      const [first, startMs] = [next, performance.now()];
      next += size;
      const done = await work(items.slice(first, next), lane);
      for (const [at, result] of done.entries()) results[first + at] = result;
      const fitting = Math.floor((size * BATCH_MS) / (performance.now() - startMs));
      size = lane.runBatch !== undefined && mayBatch() ? Math.max(1, Math.min(fitting, 2 * size, BATCH_RUNS_MAX)) : 1;
    }
  });
  return results;
}

/** Each lane takes the next item once it is free. The results have the items' order. */
export async function inParallel<Taker extends Place, Item, Result>(
  lanes: readonly Taker[],
  items: readonly Item[],
  work: (item: Item, lane: Taker) => Promise<Result>,
): Promise<Result[]> {
  const results = new Array<Result>(items.length);
  const queue = items.entries();
  await onceOpened(lanes, async (lane) => {
    for (const [i, item] of queue) results[i] = await work(item, lane);
  });
  return results;
}

/** @param takeAll works until nothing is left. So a lane that is still closed when the first has ended finds nothing to do. */
async function onceOpened<Taker extends Place>(
  [first, ...others]: readonly Taker[],
  takeAll: (lane: Taker) => Promise<void>,
): Promise<void> {
  const ofFirst = takeAll(first);
  const ofOthers = others.map(async (lane) => {
    await Promise.race([ofFirst, lane.opened]);
    await takeAll(lane);
  });
  await Promise.all([ofFirst, ...ofOthers]);
}
