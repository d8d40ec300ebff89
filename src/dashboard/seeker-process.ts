import type { ChildProcess } from "node:child_process";
import { fork } from "node:child_process";
import { extname } from "node:path";
import { UserError } from "../core/errors.ts";
import type { SeekAnswer } from "./seeker-main.ts";
import type { RunLocation } from "./playback/playback.ts";
import type { Seek } from "./seeker.ts";

const MAIN = new URL(`seeker-main${extname(import.meta.filename)}`, import.meta.url);

/** A `Seeker` in a child process, so that a replay shares neither a thread nor agents' modules with the run. */
export class SeekerProcess {
  readonly #location: RunLocation;
  #child: ChildProcess | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #onAnswer: ((answer: SeekAnswer) => void) | undefined;
  #isClosed = false;

  constructor({ folder, data, agents }: RunLocation) {
    this.#location = { folder, data, agents };
  }

  /** Seeks wait their turn. One that is aborted while waiting is skipped. @returns an `Update` as JSON */
  seek(seek: Seek, signal?: AbortSignal): Promise<string> {
    const result = this.#queue.then(() => this.#ask(seek, signal));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  close(): void {
    this.#isClosed = true;
    this.#child?.kill();
  }

  async #ask(seek: Seek, signal: AbortSignal | undefined): Promise<string> {
    if (this.#isClosed || signal?.aborted === true) throw new UserError("the seek was canceled");
    const answer = await new Promise<SeekAnswer>((resolve) => {
      this.#onAnswer = resolve;
      (this.#child ??= this.#start()).send(seek);
    });
    if ("error" in answer) throw new UserError(answer.error);
    if (answer.json !== undefined) return answer.json;
    this.#child?.kill();
    this.#child = undefined;
    return this.#ask(seek, signal);
  }

  #start(): ChildProcess {
    const child = fork(MAIN, [JSON.stringify(this.#location)], {
      execArgv: [],
      serialization: "advanced",
      stdio: "ignore",
    });
    const onGone = (): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#onAnswer?.({ error: "the replay's process ended unexpectedly" });
    };
    return child
      .on("message", (answer: SeekAnswer) => this.#onAnswer?.(answer))
      .on("error", onGone)
      .on("exit", onGone);
  }
}
