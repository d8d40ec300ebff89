import { rmSync } from "node:fs";
import { openStore } from "./open-store.ts";
import { storeUrlOf } from "./store-paths.ts";

/** Moves the finished files of a long command from its outbox to the store, in the background. */
export class EarlyUploads implements AsyncDisposable {
  readonly #log: (text: string) => void;
  readonly #done = new Set<string>();
  #sending: Promise<void> | undefined;
  #lastProblem = "";

  constructor(log: (text: string) => void) {
    this.#log = log;
  }

  /** Call it regularly with all finished files. It ignores paths that are not meant for a store. */
  offer(paths: readonly string[]): void {
    this.#sending ??= this.#send(paths)
      .catch((error: unknown) => {
        const { message } = error as Error;
        if (message !== this.#lastProblem) this.#log(`warning: ${message}; the file waits on disk`);
        this.#lastProblem = message;
      })
      .finally(() => (this.#sending = undefined));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#sending;
  }

  async #send(paths: readonly string[]): Promise<void> {
    for (const path of paths.filter((each) => !this.#done.has(each))) {
      const url = storeUrlOf(path);
      if (url !== undefined) {
        using store = await openStore(this.#log);
        await store.upload(path, url);
        rmSync(path);
        this.#log(`uploaded ${url}`);
      }
      this.#done.add(path);
    }
  }
}
