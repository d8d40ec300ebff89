import { extname } from "node:path";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import { sharedCompileCache } from "../compile-cache.ts";
import { LOOK_MS } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";
import type { ThreadJob } from "./python-thread.ts";

/** A line of JSON, or in a list a line that the strategy has printed. */
export type PythonMessage = string | readonly [printed: string];

/** The way to a Python process, for a thread that waits for it. */
export interface PythonChannel {
  send(line: string): void;
  /** @returns undefined if nothing has come for a moment */
  receive(): PythonMessage | undefined;
  /** Lets the process finish its files and end. */
  close(): void;
}

const abandoned = new FinalizationRegistry<MessagePort>((port) => port.close());
let thread: Worker | undefined;

/** Has a helper thread start the process, and pass all that is said. It works on every system. */
export class ThreadChannel implements PythonChannel {
  readonly #port: MessagePort;
  readonly #bell = new Int32Array(new SharedArrayBuffer(4));

  constructor(command: PythonCommand) {
    thread ??= new Worker(new URL(`./python-thread${extname(import.meta.url)}`, import.meta.url), {
      execArgv: [],
      env: { NODE_COMPILE_CACHE: sharedCompileCache() },
    });
    thread.unref();
    const { port1, port2 } = new MessageChannel();
    const job: ThreadJob = { command, port: port2, bell: this.#bell };
    thread.postMessage(job, [port2]);
    this.#port = port1;
    abandoned.register(this, port1);
  }

  send(line: string): void {
    this.#port.postMessage(line, []);
  }

  receive(): PythonMessage | undefined {
    const replies = Atomics.load(this.#bell, 0);
    const message = receiveMessageOnPort(this.#port)?.message as PythonMessage | undefined;
    if (message === undefined) Atomics.wait(this.#bell, 0, replies, LOOK_MS);
    return message;
  }

  close(): void {
    this.#port.close();
  }
}
