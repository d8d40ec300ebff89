import { extname } from "node:path";
import { Tinypool } from "tinypool";
import { UserError } from "../../core/errors.ts";
import type { ArmRunner } from "./run-study.ts";
import type { StudyTask, WorkerAnswer } from "./study-worker.ts";

/** Threads that run the arms of a study, one run each at a time. */
export class StudyWorkers implements AsyncDisposable {
  readonly #study: string;
  readonly #pool: Tinypool;

  constructor(study: string, count: number) {
    // The published package has .js where a checkout has .ts.
    const filename = new URL(`./study-worker${extname(import.meta.url)}`, import.meta.url).href;
    this.#study = study;
    // A thread that waits on atomics cannot pass on what its agents have printed.
    this.#pool = new Tinypool({ filename, name: "runArm", minThreads: count, maxThreads: count, useAtomics: false });
  }

  /** Hands a task to a thread that has none. A run that fails fails here, with the stack of the thread. */
  readonly run: ArmRunner = async (task) => {
    const answer = (await this.#pool.run({ study: this.#study, task } satisfies StudyTask)) as WorkerAnswer;
    if ("refusal" in answer) throw new UserError(answer.refusal, answer);
    return answer.values;
  };

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.destroy();
  }
}
