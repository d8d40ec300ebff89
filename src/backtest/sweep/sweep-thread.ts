import { on } from "node:events";
import { extname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { HeapInfo } from "node:v8";
import { Worker } from "node:worker_threads";
import { sharedCompileCache } from "../../loading/compile-cache.ts";
import { messageOf } from "../../agents/guard/isolation.ts";
import { UserError } from "../../core/errors.ts";
import { isStateless } from "../../loading/inputs/stateless-module.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { strategyFilesOf } from "../../loading/inputs/swarm-list.ts";
import {
  bufferBytesOf,
  heapBytesOf,
  JOB_COUNTS,
  type JobSize,
  jobSizeOf,
  noteFills,
  notePlotted,
} from "../../loading/watchdog/job-size.ts";
import { MACHINE_BYTES } from "../../loading/watchdog/memory-meter.ts";
import { fillsHeap, givenHeapBytes, hoardingText, tooLargeForHeapText } from "../../loading/watchdog/out-of-memory.ts";
import { endRecentPrograms } from "../../loading/watchdog/related-processes.ts";
import { WatchWord } from "../../loading/watchdog/watch-state.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { Failure, RunAnswer, RunTask, SweepInputs } from "./run-variant.ts";
import { parametersText } from "./space.ts";
import type { Watched, WorkerData, WorkerMessage, WorkerTask } from "./sweep-worker.ts";
import type { WarmUpAnswer, WarmUpTask } from "./warm-up-tasks.ts";
import { serveAskers } from "../advice/model-channel.ts";
import type { Askers } from "../model-calls/answers.ts";

const WORKER_URL = new URL(`./sweep-worker${extname(import.meta.url)}`, import.meta.url);
const LOOK_MS = 100;
/** Each run may import the agent anew, and a thread can never free a module. */
export const RUNS_PER_WORKER = 1_000;
const LOSSES_IN_A_ROW_MAX = 3;
const MIB = 2 ** 20;
/** What a strategy may take beyond the job's own needs: of a thread's heap, and again of buffers during one run. */
const STRATEGY_MIB_MAX = 1_024;
const TERMINATE_MS = 1_000;
/** Threads that wait in a system call, where they cannot be terminated. */
const blocked = new Set<Worker>();

/** Runs one backtest at a time on a worker thread, which starts on demand and is replaced if the agent hangs or ends it. */
export class SweepThread {
  readonly #inputs: SweepInputs;
  readonly #signal: AbortSignal;
  readonly #askers: Askers;
  readonly #modelStop = new AbortController();
  readonly #env: NodeJS.ProcessEnv;
  #worker: Worker | undefined;
  #watched: Watched | undefined;
  /** The limit of the next thread's heap, and the most that it may be raised to. */
  #heapBytes: number;
  readonly #heapBytesMax: number;
  readonly #threads: number;
  #runs = 0;
  #losses = 0;

  /** @param threads how many share the machine's memory */
  constructor(inputs: SweepInputs, signal: AbortSignal, threads = 1, askers: Askers = {}) {
    this.#inputs = inputs;
    this.#askers = askers;
    this.#signal = AbortSignal.any([signal, this.#modelStop.signal]);
    this.#threads = threads;
    this.#env = environmentFor(inputs);
    const givenBytes = givenHeapBytes();
    const usualBytes = STRATEGY_MIB_MAX * MIB + heapBytesOf(jobSizeOf(JOB_COUNTS));
    this.#heapBytesMax = givenBytes ?? Math.max(STRATEGY_MIB_MAX * MIB, (0.75 * MACHINE_BYTES) / threads);
    this.#heapBytes = givenBytes ?? Math.min(usualBytes, this.#heapBytesMax);
  }

  /** @throws {UserError} if the job is too large, or if runs keep costing the thread, since each may take a whole timeout */
  run(task: RunTask): Promise<RunAnswer> {
    return this.#ask(task);
  }

  /**
   * For quick runs of a table, which differ only in their parameters and seeds.
   * @param onAnswer gets their answers in their order
   * @throws {UserError} as `run` does
   */
  async runBatch(tasks: RunTask[], onAnswer: (answer: RunAnswer) => void): Promise<void> {
    const answered = await this.#ask<RunAnswer[]>(tasks);
    if (Array.isArray(answered)) for (const answer of answered) onAnswer(answer);
    // One of them has cost the thread, and only that one may fail for it.
    else for (const task of tasks) onAnswer(await this.run(task));
  }

  /** @throws {UserError} as `run` does */
  askWarmUp(task: WarmUpTask): Promise<WarmUpAnswer> {
    return this.#ask(task);
  }

  async #ask<Answer>(task: WorkerTask): Promise<Answer | Failure> {
    const isFull = ++this.#runs % RUNS_PER_WORKER === 0 && !isPythonFile(this.#inputs.agentPath ?? "");
    if (isFull || this.#worker?.threadId === -1) await this.close();
    this.#signal.throwIfAborted();
    const lost = new AbortController();
    const signal = AbortSignal.any([this.#signal, lost.signal]);
    const worker = (this.#worker ??= this.#start());
    const messages = on(worker, "message", { signal });
    const next = async (): Promise<WorkerMessage> => ((await messages.next()).value as [WorkerMessage])[0];
    const timer = this.#watch(worker, lost);
    try {
      // Before any wait, so that a new thread gets its task even while this one computes.
      worker.postMessage(task);
      this.#watched ??= (await next()) as Watched;
      const answer = (await next()) as Answer;
      this.#losses = 0;
      return answer;
    } catch (error) {
      clearInterval(timer);
      const size = this.#size();
      const isHeapFull = (error as NodeJS.ErrnoException | undefined)?.code === "ERR_WORKER_OUT_OF_MEMORY";
      const reason = lost.signal.aborted ? String(lost.signal.reason) : messageOf(error);
      await this.close();
      this.#signal.throwIfAborted();
      if (Array.isArray(task)) return { failure: reason };
      if (isHeapFull && fillsHeap(size, this.#heapBytes)) return await this.#runWithMoreMemory(task, size);
      const failure = `${this.#inputs.name} failed: ${isHeapFull ? hoardingText(size, this.#heapBytes) : reason}`;
      // The variants of such a task are then asked one by one.
      const isOfSeveral = "needsOf" in task && task.needsOf.length > 1;
      if (isOfSeveral || ++this.#losses < LOSSES_IN_A_ROW_MAX) return { failure };
      throw new UserError(
        `${this.#losses} runs in a row hung or crashed, the last with ${parametersText(parametersOf(task))}: ${failure}`,
      );
    } finally {
      clearInterval(timer);
      await messages.return?.();
    }
  }

  async close(): Promise<void> {
    const worker = this.#worker;
    this.#worker = this.#watched = undefined;
    if (worker === undefined) return;
    const ended = worker.terminate().then(() => blocked.delete(worker));
    if ((await Promise.race([ended, sleep(TERMINATE_MS, "late", { ref: false })])) !== "late") return;
    blocked.add(worker);
    worker.unref();
    process.off("exit", leaveBlockedThreads).on("exit", leaveBlockedThreads);
  }

  /** How many fills a run makes shows only when it runs. @throws {UserError} if there is no more */
  #runWithMoreMemory<Answer>(task: RunTask | WarmUpTask, size: JobSize): Promise<Answer | Failure> {
    if (this.#heapBytes === this.#heapBytesMax) {
      const shared = this.#threads > 1 ? " Each of the --workers takes that much." : "";
      const variant = parametersText({ ...parametersOf(task), seed: task.seed });
      throw new UserError(`${tooLargeForHeapText(size, this.#heapBytes)} It was the run with ${variant}.${shared}`);
    }
    this.#heapBytes = this.#heapBytesMax;
    return this.#ask(task);
  }

  #size(): JobSize {
    return jobSizeOf(this.#watched?.jobCounts ?? JOB_COUNTS);
  }

  #start(): Worker {
    const resourceLimits = { maxOldGenerationSizeMb: Math.floor(this.#heapBytes / MIB) };
    const askers = serveAskers(this.#askers, (error) => this.#modelStop.abort(error));
    const workerData: WorkerData = { inputs: this.#inputs, askers };
    // An error between two runs belongs to neither; the next one starts a new thread.
    return new Worker(WORKER_URL, {
      workerData,
      transferList: askers ? [askers.port] : [],
      resourceLimits,
      env: this.#env,
    }).on("error", () => undefined);
  }

  #watch(worker: Worker, lost: AbortController): NodeJS.Timeout {
    let [lastCall, stuckMs] = [0, 0];
    let startBytes: number | undefined;
    const meter = ({ external_memory: bytes }: HeapInfo): void => {
      if (bytes - (startBytes ??= bytes) - bufferBytesOf(this.#size()) > STRATEGY_MIB_MAX * MIB)
        lost.abort(`it took more than ${STRATEGY_MIB_MAX} MiB of memory`);
    };
    return setInterval(() => {
      if (this.#watched !== undefined) worker.getHeapStatistics().then(meter, () => undefined);
      // A thread that runs out of memory can take the process down, whose supervisor then needs the job's size.
      const { fills, plotted } = this.#size();
      noteFills(fills);
      notePlotted(plotted);
      const [call, timeoutMs] = [WatchWord.call, WatchWord.timeoutMs].map((word) => this.#watched?.state[word] ?? 0);
      stuckMs = call !== 0 && call === lastCall ? stuckMs + LOOK_MS : 0;
      lastCall = call;
      if (worker.threadId === -1) lost.abort("it ended its thread");
      else if (stuckMs > timeoutMs) lost.abort(`it did not return within ${timeoutMs / 1000} s (--timeout)`);
    }, LOOK_MS);
  }
}

function parametersOf(task: RunTask | WarmUpTask): RunTask["parameters"] {
  if ("parameters" in task) return task.parameters;
  return "startOf" in task ? task.startOf : task.needsOf[0];
}

/** A thread starts faster with Node's compile cache, but each run's copy of a file with state would add an entry to it. */
function environmentFor({ agentPath }: SweepInputs): NodeJS.ProcessEnv {
  const folder = sharedCompileCache();
  if (folder === "" || agentPath === undefined) return { ...process.env };
  const isLoadedOnce = strategyFilesOf(agentPath).every((file) =>
    isStateless(boundedFile(file, BytesMax.text).toString()),
  );
  return { ...process.env, NODE_COMPILE_CACHE: isLoadedOnce ? folder : "" };
}

/** Node would wait for them at its exit. Replacing the process ends them and keeps the exit code. */
function leaveBlockedThreads(code: number): void {
  if (blocked.size === 0) return;
  endRecentPrograms(Infinity);
  if (process.platform !== "win32") process.execve?.(process.execPath, ["node", "-e", `process.exit(${code})`]);
  process.kill(process.pid, "SIGKILL");
}
