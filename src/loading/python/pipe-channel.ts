import { type ChildProcess, spawnSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from "node:fs";
import { constants as system, tmpdir } from "node:os";
import { join } from "node:path";
import type { PythonChannel, PythonMessage } from "./python-channel.ts";
import { endText, LOOK_MS, outputReader, spawnPython } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";

/** The process writes the first every `LOOK_MS` while a copy of it runs, and the second after that. No text in UTF-8 has them. */
const WAKE_BYTE = 0xff;
const LAST_BYTE = 0xfe;
const READ_BYTES = 65_536;
/** A pause between two looks at the pipe takes this share of the silence so far. */
const PAUSE_SHARE = 1 / 16;
const PAUSE_MS_MIN = 0.2;
/** In `/proc/PID/stat`, counted from the state. */
const EXIT_STATUS_FIELD = 49;

const abandoned = new FinalizationRegistry<readonly number[]>((files) => closeAll(files));
const neverRung = new Int32Array(new SharedArrayBuffer(4));

/**
 * Talks to a forking process through named pipes, on Linux, without a helper thread. A read has no time limit, so this side
 * reads only while the process wakes it. At other times, such as during its imports, it looks and pauses in turns.
 */
export class PipeChannel implements PythonChannel {
  readonly #child: ChildProcess;
  readonly #env: NodeJS.ProcessEnv;
  readonly #requests: number;
  /** Two ends of one pipe: a read of the first waits, and one of the second does not. */
  readonly #replies: number;
  readonly #repliesSoFar: number;
  readonly #buffer = Buffer.allocUnsafe(READ_BYTES);
  readonly #messages: PythonMessage[] = [];
  readonly #output = outputReader({
    onReply: (line) => void this.#messages.push(line),
    onPrint: (line) => void this.#messages.push([line]),
    onFailure: (failure) => void this.#messages.push(JSON.stringify({ failure })),
  });
  #state: "looking" | "woken" | "ended" = "looking";
  #heardMs = performance.now();

  private constructor(command: PythonCommand, requests: string, replies: string) {
    // To open one end of a named pipe waits for the other, so both are held until the process has its own.
    const held = [openSync(requests, "r+"), openSync(replies, "r+")];
    const [input, output] = [openSync(requests, "r"), openSync(replies, "w")];
    this.#requests = openSync(requests, "w");
    this.#replies = openSync(replies, "r");
    this.#repliesSoFar = openSync(replies, constants.O_RDONLY | constants.O_NONBLOCK);
    abandoned.register(this, [this.#requests, this.#replies, this.#repliesSoFar], this);
    this.#env = command.env;
    this.#child = spawnPython(command, [input, output, output]);
    this.#child.unref();
    closeAll([...held, input, output]);
  }

  /** Starts the process. @returns undefined where no named pipes can be made, or Python does not start */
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
      if (spawnSync("mkfifo", [requests, replies], { stdio: "ignore" }).status !== 0) return undefined;
      const channel = new PipeChannel(command, requests, replies);
      if (channel.#child.pid !== undefined) return channel;
      // Node tells why only by an event, which a helper thread can wait for.
      channel.close();
      return undefined;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  send(line: string): void {
    if (this.#state === "looking") this.#heardMs = performance.now();
    try {
      writeFileSync(this.#requests, `${line}\n`);
    } catch (error) {
      // A broken pipe is reported as the end of the process.
      if ((error as NodeJS.ErrnoException).code !== "EPIPE") throw error;
    }
  }

  receive(): PythonMessage | undefined {
    if (this.#messages.length > 0) return this.#messages.shift();
    if (this.#state === "ended") return this.#failure();
    this.#read();
    return this.#messages.shift();
  }

  /** @param waitMs how long to wait for the process to end */
  close(waitMs = 0): void {
    abandoned.unregister(this);
    closeSync(this.#requests);
    const untilMs = performance.now() + waitMs;
    while (this.#state !== "ended" && performance.now() < untilMs) this.#read();
    closeAll([this.#replies, this.#repliesSoFar]);
  }

  #read(): void {
    let count: number;
    try {
      count = readSync(this.#state === "woken" ? this.#replies : this.#repliesSoFar, this.#buffer);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "EAGAIN" && code !== "EINTR") throw error;
      return this.#pause();
    }
    if (this.#state === "looking") this.#heardMs = performance.now();
    if (count === 0) {
      this.#output.end();
      this.#state = "ended";
      return;
    }
    const bytes = this.#buffer.subarray(0, count);
    const [wakeAt, lastAt] = [bytes.lastIndexOf(WAKE_BYTE), bytes.lastIndexOf(LAST_BYTE)];
    if (wakeAt === lastAt) return this.#output.push(bytes);
    this.#state = wakeAt > lastAt ? "woken" : "looking";
    this.#output.push(without(LAST_BYTE, without(WAKE_BYTE, bytes)));
  }

  #pause(): void {
    const pauseMs = PAUSE_SHARE * (performance.now() - this.#heardMs);
    Atomics.wait(neverRung, 0, 0, Math.min(LOOK_MS / 4, Math.max(PAUSE_MS_MIN, pauseMs)));
  }

  /** @returns why the process has ended; undefined in the moment between the end of its pipe and its own */
  #failure(): string | undefined {
    const { pid, exitCode, signalCode } = this.#child;
    const ending =
      (exitCode ?? signalCode) === null ? uncollectedEnding(Number(pid)) : { code: exitCode, signal: signalCode };
    if (ending === undefined) this.#pause();
    return ending && JSON.stringify({ failure: endText(ending.code, ending.signal, this.#env) });
  }
}

/** Node collects the exit status of a child only between two tasks. Until then Linux shows it. */
function uncollectedEnding(pid: number): { code: number | null; signal: string | null } | undefined {
  const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  if (fields[0] !== "Z") return undefined;
  const status = Number(fields[EXIT_STATUS_FIELD]);
  const signal = Object.entries(system.signals).find(([, number]) => number === (status & 0x7f))?.[0];
  return signal === undefined ? { code: status >> 8, signal: null } : { code: null, signal };
}

function without(byte: number, bytes: Buffer): Buffer {
  const at = bytes.indexOf(byte);
  return at < 0 ? bytes : Buffer.concat([bytes.subarray(0, at), without(byte, bytes.subarray(at + 1))]);
}

function closeAll(files: readonly number[]): void {
  for (const file of files) closeSync(file);
}
