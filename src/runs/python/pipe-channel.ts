import { spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ThreadChannel } from "./python-channel.ts";
import type { PythonChannel, PythonMessage } from "./python-channel.ts";
import { LOAD_MS_MAX, outputReader, WAKE_BYTE } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";
import type { PipeMode, PipePaths } from "./python-thread.ts";

const READ_BYTES = 65_536;

const abandoned = new FinalizationRegistry<readonly number[]>((files) => closeAll(files));

/**
 * Talks to the process through named pipes, which saves two changes of thread in each round trip. A read has no time
 * limit, so the helper thread ends a long one by writing `WAKE_BYTE` into the pipe.
 */
export class PipeChannel implements PythonChannel {
  readonly #thread: ThreadChannel;
  readonly #requests: number;
  readonly #replies: number;
  readonly #isReading: Int32Array;
  readonly #buffer = Buffer.allocUnsafe(READ_BYTES);
  readonly #messages: PythonMessage[] = [];
  readonly #output = outputReader({
    onReply: (line) => void this.#messages.push(line),
    onPrint: (line) => void this.#messages.push([line]),
    onFailure: (failure) => void this.#messages.push(JSON.stringify({ failure })),
  });
  #hasEnded = false;

  private constructor(command: PythonCommand, pipes: PipePaths) {
    // To open one end of a named pipe waits for the other, so both are held until the process has its own.
    const held = [openSync(pipes.requests, "r+"), openSync(pipes.replies, "r+")];
    this.#requests = openSync(pipes.requests, "w");
    this.#replies = openSync(pipes.replies, "r");
    this.#isReading = pipes.isReading;
    abandoned.register(this, [this.#requests, this.#replies], this);
    this.#thread = new ThreadChannel(command, pipes);
    this.#awaitThread(LOAD_MS_MAX);
    closeAll(held);
  }

  /** Starts the process. @returns undefined where no named pipes can be made */
  static open(command: PythonCommand): PipeChannel | undefined {
    let folder: string;
    try {
      folder = mkdtempSync(join(tmpdir(), "tradeswarm-python-"));
    } catch {
      return undefined;
    }
    try {
      const requests = join(folder, "requests");
      const replies = join(folder, "replies");
      if (spawnSync("mkfifo", [requests, replies]).status !== 0) return undefined;
      return new PipeChannel(command, { requests, replies, isReading: new Int32Array(new SharedArrayBuffer(4)) });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  send(line: string): void {
    try {
      writeFileSync(this.#requests, `${line}\n`);
    } catch (error) {
      // A broken pipe is reported as the end of the process.
      if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error;
    }
  }

  receive(): PythonMessage | undefined {
    if (this.#messages.length > 0) return this.#messages.shift();
    if (this.#hasEnded) return this.#thread.receive();
    this.#read();
    return this.#messages.shift();
  }

  setMode(mode: PipeMode): void {
    this.#thread.send(mode);
  }

  /** @param waitMs how long to wait for the process to end */
  close(waitMs = 0): void {
    abandoned.unregister(this);
    closeAll([this.#requests, this.#replies]);
    this.#awaitThread(waitMs);
    this.#thread.close();
  }

  #read(): void {
    let count: number;
    Atomics.store(this.#isReading, 0, 1);
    try {
      count = readSync(this.#replies, this.#buffer);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EINTR") return;
      throw error;
    } finally {
      Atomics.store(this.#isReading, 0, 0);
    }
    this.#hasEnded = count === 0;
    const bytes = this.#buffer.subarray(0, count);
    if (this.#hasEnded) this.#output.end();
    else this.#output.push(withoutWakeBytes(bytes));
  }

  #awaitThread(waitMs: number): void {
    const untilMs = performance.now() + waitMs;
    while (performance.now() < untilMs) if (this.#thread.receive() !== undefined) return;
  }
}

function withoutWakeBytes(bytes: Buffer): Buffer {
  const at = bytes.indexOf(WAKE_BYTE);
  return at < 0 ? bytes : Buffer.concat([bytes.subarray(0, at), withoutWakeBytes(bytes.subarray(at + 1))]);
}

function closeAll(files: readonly number[]): void {
  for (const file of files) closeSync(file);
}
