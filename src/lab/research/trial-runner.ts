import { once } from "node:events";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { sharedCompileCache } from "../../runs/compile-cache.ts";
import { messageOf } from "../../agents/guard/isolation.ts";
import type { TrialAnswer, TrialJob } from "./trial-thread.ts";

const THREAD = new URL(`./trial-thread${extname(import.meta.filename)}`, import.meta.url);
const HEAP_MIB = 1_024;

/** Runs one trial at a time in a thread, which can be ended even inside a built-in function that counts no steps. */
export class TrialRunner implements AsyncDisposable {
  readonly #timeoutMs: number;
  #worker: Worker | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  async run(job: TrialJob): Promise<TrialAnswer> {
    if (this.#worker === undefined) {
      this.#worker = new Worker(THREAD, {
        env: { NODE_COMPILE_CACHE: sharedCompileCache() },
        resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
      });
      await once(this.#worker, "message");
    }
    const signal = AbortSignal.timeout(this.#timeoutMs);
    this.#worker.postMessage(job, []);
    try {
      return (await once(this.#worker, "message", { signal }))[0] as TrialAnswer;
    } catch (error) {
      const reason = signal.aborted ? `the trial took more than ${this.#timeoutMs / 1000} s` : messageOf(error);
      await this[Symbol.asyncDispose]();
      return { error: reason };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = undefined;
  }
}
