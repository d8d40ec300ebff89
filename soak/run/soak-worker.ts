import { Worker } from "node:worker_threads";

import type { Mutant } from "../mutants/mutant.ts";
import type { Answer, Order, WorkerTask } from "./worker.ts";

/** A trial leaves nothing behind: with room for all of it, little is copied when memory is cleared. */
const YOUNG_MIB_MAX = 64;

/** A thread that plays trials, one order after the other. */
export class SoakWorker {
  readonly #worker: Worker;

  constructor(mutant?: Mutant) {
    const workerData: WorkerTask = { mutant };
    this.#worker = new Worker(new URL("./worker.ts", import.meta.url), {
      workerData,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB_MAX },
    });
    // A waiting caller receives the error; with none waiting, the next request reports it.
    this.#worker.on("error", () => {});
  }

  /** @param receive is given every answer but the last */
  ask(order: Order, receive: (answer: Answer) => void = () => {}): Promise<Answer> {
    const worker = this.#worker;
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        worker.off("message", onMessage);
        worker.off("error", onError);
        worker.off("exit", onExit);
      };
      const onMessage = (answer: Answer): void => {
        if (answer.kind === "smaller") return receive(answer);
        settle();
        resolve(answer);
      };
      const onError = (error: Error): void => {
        settle();
        reject(error);
      };
      const onExit = (): void => onError(new Error("a worker of the soak ended"));
      worker.on("message", onMessage);
      worker.on("error", onError);
      worker.on("exit", onExit);
      worker.postMessage(order);
    });
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }
}
