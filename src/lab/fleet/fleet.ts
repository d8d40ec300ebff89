import { hash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { deserialize } from "node:v8";
import { Queue } from "bullmq";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { plural } from "../../core/figure-text.ts";
import { Outage, outageMsMax } from "../../store/outage.ts";
import { Broker, HEARTBEAT_MS, KEY_PREFIX, type Member } from "./broker.ts";
import type { RedisAddress } from "../../store/redis-address.ts";
import type { JobData, Outcome, Parcel, Results, Task } from "./work.ts";

const POLL_MS = 50;
/** Enough to keep the workers busy between two polls, and few enough to let another command's jobs in. */
const JOBS_PER_SLOT = 16;
const ATTEMPTS = 3;

export interface FleetOptions {
  readonly address: RedisAddress;
  readonly parcel: Parcel;
  /** False discards results that the queue already has. */
  readonly cache: boolean;
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
}

interface Pending extends PromiseWithResolvers<Outcome> {
  readonly id: string;
  readonly task: Task;
  /** The worker of each failed attempt. */
  readonly failedOn: string[];
  isSent: boolean;
}

type Jobs = Queue<JobData, string>;

/**
 * Runs tasks on the workers of a queue. A job's id is the hash of its inputs, so adding it twice runs it once. Each poll
 * compares what is pending with what Redis has and adds what is missing, which repairs any loss, even an empty restart.
 */
export class Fleet implements AsyncDisposable {
  /** How many tasks a caller should keep pending. */
  readonly lanes = 4_096;
  readonly #options: FleetOptions;
  readonly #broker: Broker;
  readonly #pending = new Map<string, Pending>();
  readonly #ended = new AbortController();
  readonly #polling: Promise<void>;
  readonly #warnings = new Set<string>();
  readonly #counts = { run: 0, found: 0 };
  #jobs: Jobs | undefined;
  #workers: readonly Member[] = [];
  #heartbeatMs = -Infinity;
  #mismatchSinceMs: number | undefined;

  constructor(options: FleetOptions) {
    this.#options = options;
    this.#broker = new Broker(options.address, { slots: 0, work: options.parcel.id });
    this.#polling = this.#keepPolling().catch((error: unknown) => {
      this.#ended.abort(error);
      for (const { reject } of this.#pending.values()) reject(error);
    });
  }

  /** Follows a count of runs in a line of progress. */
  get status(): string {
    return ` on ${plural(this.#workers.length, "worker")}`;
  }

  /** @throws {UserError} if the task is refused, the queue or the workers keep failing, or the signal aborts */
  async run<Given extends Task>(task: Given): Promise<Results[Given["kind"]]> {
    this.#ended.signal.throwIfAborted();
    const id = `job-${hash("sha256", JSON.stringify([this.#options.parcel.id, task])).slice(0, 32)}`;
    const pending = this.#pending.get(id) ?? {
      id,
      task,
      failedOn: [],
      isSent: false,
      ...Promise.withResolvers<Outcome>(),
    };
    this.#pending.set(id, pending);
    const outcome = await pending.promise;
    if ("refusal" in outcome) throw new UserError(outcome.refusal);
    return outcome.result as Results[Given["kind"]];
  }

  /** Withdraws the jobs that no worker has started. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { address, log } = this.#options;
    this.#ended.abort();
    await this.#polling;
    const sent = [...this.#pending.values()].filter(({ isSent }) => isSent);
    await Promise.allSettled(
      sent.map(async ({ id }) => (await this.#jobs?.getJobState(id)) === "waiting" && this.#jobs?.remove(id)),
    );
    await this.#broker.close();
    const { run, found } = this.#counts;
    if (run + found > 0) log(`${address.name}: ${plural(run, "job")} run, ${found} already done`);
  }

  async #keepPolling(): Promise<void> {
    const { address, signal, log } = this.#options;
    const outage = new Outage(address.name, log);
    while (!this.#ended.signal.aborted) {
      if (signal.aborted)
        throw new UserError("interrupted: the queue keeps finished jobs, so the same command resumes", {
          exitCode: ExitCode.interrupted,
        });
      try {
        await this.#poll();
        outage.succeeded();
        await sleep(POLL_MS);
      } catch (error) {
        const problem = this.#broker.problemOf(error);
        // Old results only leave when a job finishes, and a full Redis takes no jobs.
        if (problem.startsWith("is full")) await this.#jobs?.clean(outageMsMax() / 2, 1_000).catch(() => undefined);
        // A queue object never recovers from a failed start.
        await this.#jobs?.close().catch(() => undefined);
        this.#jobs = undefined;
        this.#heartbeatMs = -Infinity;
        outage.failed(problem);
        await sleep(HEARTBEAT_MS / 2);
      }
    }
  }

  async #poll(): Promise<void> {
    const { redis, queueName } = this.#broker;
    const { parcel, cache } = this.#options;
    await this.#broker.connect();
    this.#jobs ??= new Queue<JobData, string>(queueName, {
      connection: redis,
      prefix: KEY_PREFIX,
      // Nobody reads the events, and each would keep a copy of its result for good.
      streams: { events: { maxLen: 1 } },
    }).on("error", () => undefined);
    const jobs = this.#jobs;
    const slots = this.#workers.reduce((total, worker) => total + worker.slots, 1);
    const window = [...this.#pending.values()].slice(0, JOBS_PER_SLOT * slots);
    if (!cache) await Promise.all(window.filter(({ isSent }) => !isSent).map(({ id }) => jobs.remove(id)));
    await this.#collect(jobs, window);
    const open = window.filter(({ id }) => this.#pending.has(id));
    if (open.length === 0) return;
    const sent = open.filter(({ isSent }) => isSent);
    const isLost = sent.length > 0 && (await redis.exists(sent.map(({ id }) => jobs.toKey(id)))) < sent.length;
    if (isLost || performance.now() - this.#heartbeatMs > HEARTBEAT_MS) {
      this.#review(await this.#broker.heartbeat());
      await this.#broker.keep(parcel.blobs);
      this.#heartbeatMs = performance.now();
    }
    const missing = open.filter(({ isSent }) => isLost || !isSent);
    if (missing.length === 0) return;
    await jobs.addBulk(
      missing.map(({ id, task, failedOn }) => ({
        name: task.kind,
        data: { work: parcel.id, task },
        opts: { jobId: id, lifo: failedOn.length > 0 },
      })),
    );
    for (const pending of missing) pending.isSent = true;
  }

  async #collect(jobs: Jobs, window: readonly Pending[]): Promise<void> {
    if (window.length === 0) return;
    const ids = window.map(({ id }) => id);
    const [completed, failed] = await Promise.all(
      ["completed", "failed"].map((state) => this.#broker.redis.zmscore(jobs.toKey(state), ids)),
    );
    const finished = window.filter((_, index) => (completed[index] ?? failed[index]) !== null);
    await Promise.all(finished.map((pending) => this.#settle(jobs, pending)));
  }

  async #settle(jobs: Jobs, pending: Pending): Promise<void> {
    const job = await jobs.getJob(pending.id);
    if (job?.finishedOn === undefined) return;
    const outcome = job.returnvalue ? (deserialize(Buffer.from(job.returnvalue, "base64")) as Outcome) : undefined;
    // A failure may come from a timeout or a service, so no later command inherits it.
    if (
      outcome === undefined ||
      "refusal" in outcome ||
      (["sweep", "warm-up"].includes(pending.task.kind) && "failure" in outcome.result)
    ) {
      await jobs.remove(pending.id);
      if (!pending.isSent) return;
    }
    if (outcome === undefined) return this.#noteFault(pending, job.processedBy ?? "unknown", job.failedReason);
    this.#counts[pending.isSent ? "run" : "found"]++;
    this.#pending.delete(pending.id);
    pending.resolve(outcome);
  }

  /** One broken worker among sound ones does not end the command. */
  #noteFault({ failedOn }: Pending, worker: string, reason: string): void {
    failedOn.push(worker);
    if (failedOn.length >= ATTEMPTS && new Set(failedOn).size >= Math.min(ATTEMPTS, this.#workers.length))
      throw new UserError(`a job failed ${failedOn.length} times, last on worker ${worker}: ${reason}`, {
        exitCode: ExitCode.failed,
      });
    this.#warn(`worker ${worker} could not run a job: ${reason.split("\n")[0]}`);
  }

  #review(members: readonly Member[]): void {
    const { name } = this.#options.address;
    const { version } = this.#broker.self;
    const workers = members.filter(({ slots }) => slots > 0);
    this.#workers = workers.filter((worker) => worker.version === version);
    for (const other of workers.filter((worker) => worker.version !== version))
      this.#warn(`worker ${other.name} gets no jobs: expected version ${version}, found ${other.version}`);
    if (workers.length === 0) this.#warn(`waiting for a worker: start one with tradeswarm worker --queue ${name}`);
    if (workers.length === 0 || this.#workers.length > 0) this.#mismatchSinceMs = undefined;
    else if (performance.now() - (this.#mismatchSinceMs ??= performance.now()) > outageMsMax())
      throw new UserError(`${name} has no worker of version ${version}`, { exitCode: ExitCode.failed });
  }

  #warn(text: string): void {
    if (!this.#warnings.has(text)) this.#options.log(`warning: ${printable(text)}`);
    this.#warnings.add(text);
  }
}
