import { extname } from "node:path";
import { Tinypool } from "tinypool";
import { sharedCompileCache } from "../../loading/compile-cache.ts";
import { messageOf } from "../../agents/guard/isolation.ts";
import type { TrialAnswer, TrialJob } from "./trial-thread.ts";

const THREAD = new URL(`./trial-thread${extname(import.meta.filename)}`, import.meta.url);
const HEAP_MIB = 1_024;

/** Runs one trial at a time in a thread, which can be ended even inside a built-in function that counts no steps. */
export class TrialRunner implements AsyncDisposable {
  readonly #timeoutMs: number;
  #pool: Tinypool | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  async run(job: TrialJob): Promise<TrialAnswer> {
    this.#pool ??= new Tinypool({
      filename: THREAD.href,
      name: "runTrial",
      minThreads: 1,
      maxThreads: 1,
      env: { NODE_COMPILE_CACHE: sharedCompileCache() },
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
    });
    // The start of a thread does not count against the trial's time.
    await this.#pool.run(undefined, { name: "ready" });
    const signal = AbortSignal.timeout(this.#timeoutMs);
    try {
      return (await this.#pool.run(job, { signal })) as TrialAnswer;
    } catch (error) {
      return { error: signal.aborted ? `the trial took more than ${this.#timeoutMs / 1000} s` : messageOf(error) };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool?.destroy();
    this.#pool = undefined;
  }
}
