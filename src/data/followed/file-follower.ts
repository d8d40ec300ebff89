import { type ChildProcess, fork } from "node:child_process";
import { extname } from "node:path";
import type { Service } from "../../kernel/outside.ts";
import type { SeriesSource } from "./series-file.ts";
import type { FollowerRequest } from "./follower-main.ts";

const MAIN = new URL(`./follower-main${extname(import.meta.url)}`, import.meta.url);

/** Follows files in a process of its own, so that no file can stall a desk or use up its memory. */
export class FileFollower implements Disposable {
  readonly #sources: readonly SeriesSource[];
  readonly #open = new Map<number, PromiseWithResolvers<unknown>>();
  #child: ChildProcess | undefined;
  #asked = 0;
  /** Why the last process ended, until a question for news has failed with it. The desk then names its series again. */
  #loss: Error | undefined;

  constructor(sources: readonly SeriesSource[]) {
    this.#sources = sources;
  }

  readonly service: Service = async (request, signal) => {
    const question = request as FollowerRequest["question"];
    const isForNews = question.kind === "news";
    const number = ++this.#asked;
    const answer = Promise.withResolvers<unknown>();
    const giveUp = (): void => {
      if ((signal.reason as Error).name === "TimeoutError") this.#child?.kill("SIGKILL");
    };
    signal.addEventListener("abort", giveUp);
    try {
      if (isForNews && this.#loss !== undefined) throw this.#loss;
      this.#child ??= this.#start();
      this.#child.send({ number, question });
      this.#open.set(number, answer);
      return await answer.promise;
    } catch (error) {
      if (isForNews) this.#loss = undefined;
      throw error;
    } finally {
      this.#open.delete(number);
      signal.removeEventListener("abort", giveUp);
    }
  };

  [Symbol.dispose](): void {
    if (this.#child?.connected === true) this.#child.disconnect();
    this.#child?.unref();
  }

  #start(): ChildProcess {
    const child = fork(MAIN, [JSON.stringify(this.#sources)], { execArgv: [], stdio: "ignore" });
    const lose = (reason: string): void => {
      if (this.#child !== child) return;
      const paths = this.#sources.map(({ path }) => path).join(", ");
      this.#child = undefined;
      this.#loss = new Error(`the process that reads ${paths} has ended (${reason}), and is started again`);
      for (const { reject } of this.#open.values()) reject(this.#loss);
    };
    child.on("message", ({ number, answer }: { number: number; answer: unknown }) =>
      this.#open.get(number)?.resolve(answer),
    );
    child.on("exit", (code, signal) => lose(signal ?? `exit code ${code}`));
    child.on("error", ({ message }) => lose(message));
    return child;
  }
}
