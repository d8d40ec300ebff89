import { soundReply } from "../../agents/strategy/remote/remote-protocol.ts";
import type { RemoteRequest } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { noteWaiting } from "../../core/phase.ts";
import { viewOf } from "../code/kept-code.ts";
import { isRefused } from "../watchdog/connections.ts";
import { safepoint } from "../watchdog/watched-call.ts";
import { PipeChannel } from "./pipe-channel.ts";
import { GOES_ON, hearPrinted, LOAD_MS_MAX } from "./python-process.ts";
import { processFor } from "./spare-python.ts";
import type { RunProcess } from "./spare-python.ts";

/** While `read` is set, Python gets its files through it. Undefined leaves a file as it is. */
export const PYTHON_FILES: { read?: ((path: string) => Buffer | undefined) | undefined } = {};

interface Reply {
  readonly read?: string;
  readonly call?: unknown;
}

/** A Python process that its caller waits for. A backtest has nothing else to do, and its watchdog times the handlers. */
export class AwaitedPython {
  readonly #process: RunProcess;
  readonly #file: string;
  /** Replies that have come before their turn, the next one last. */
  #early: unknown[] = [];
  /** Whether it is working through several turns, and will say more without being asked. */
  #goesOn = false;
  /** Whether it has ended all that it was asked to do, without a failure. */
  #isIdle = false;
  /** How many of the requests that `post` has sent still await `takeReply`. */
  #posted = 0;
  #isClosed = false;
  /** The error if the present request takes too long. */
  #lateText = "";

  constructor(path: string) {
    this.#process = processFor(path);
    this.#file = viewOf(path).original;
  }

  /** Whether it could take another request. */
  get isIdle(): boolean {
    return this.#isIdle && !this.#isClosed;
  }

  /**
   * @param limitMs for a request that no watchdog times
   * @throws {UserError} with Python's traceback, or with why the process has ended
   */
  ask(request: RemoteRequest, limitMs: number = request.kind === "load" ? LOAD_MS_MAX : Infinity): unknown {
    if (this.#isClosed) throw new UserError("its Python process has been closed");
    const untilMs = performance.now() + limitMs;
    this.#lateText =
      request.kind === "load"
        ? `its import did not end within ${limitMs / 1000} s`
        : `its function did not end within ${limitMs / 1000} s: raise --timeout`;
    this.#isIdle = false;
    if (request.kind !== "next") this.#process.channel.send(lineOf(request));
    let reply = this.#nextReply(untilMs);
    while (reply.read !== undefined) {
      const value = PYTHON_FILES.read?.(reply.read)?.toString("base64");
      this.#process.channel.send(JSON.stringify({ kind: "result", value }));
      reply = this.#nextReply(untilMs);
    }
    soundReply(reply);
    this.#isIdle = reply.call === undefined && this.#early.length === 0 && !this.#goesOn;
    return reply;
  }

  /** Whether a request may be posted before the last one is answered. */
  get takesSeveral(): boolean {
    return this.#process.channel instanceof PipeChannel;
  }

  /** Sends requests without waiting. Python answers them in their order. */
  post(requests: readonly RemoteRequest[]): void {
    if (this.#isClosed) throw new UserError("its Python process has been closed");
    this.#posted += requests.length;
    this.#process.channel.send(requests.map(lineOf).join("\n"));
  }

  /** Waits for the reply to the oldest request that was posted. @throws {UserError} as `ask` does */
  takeReply(limitMs: number): unknown {
    const reply = this.ask({ kind: "next" }, limitMs);
    this.#posted--;
    return reply;
  }

  close(): void {
    if (!this.#isClosed) this.#process.end(this.#isIdle && this.#posted === 0);
    this.#isClosed = true;
  }

  /** A line may hold the replies to several turns. What is printed after them is shown once they are used up. */
  #nextReply(untilMs: number): Reply {
    if (this.#early.length > 0) return this.#early.pop() as Reply;
    const line = this.#receive(untilMs);
    this.#goesOn = line.startsWith(GOES_ON);
    const parsed: unknown = JSON.parse(this.#goesOn ? line.slice(GOES_ON.length) : line);
    if (!Array.isArray(parsed)) return parsed as Reply;
    this.#early = parsed.toReversed();
    return this.#early.pop() as Reply;
  }

  /** The process is in the middle of a handler, and would make the next request while we report this one. */
  #endForConnecting(): UserError {
    this.close();
    return new UserError("it has connected to a server");
  }

  #receive(untilMs: number): string {
    while (performance.now() < untilMs) {
      safepoint();
      const message = this.#process.channel.receive();
      if (typeof message === "string") return message;
      if (message !== undefined) hearPrinted(message[0], this.#file);
      if (isRefused()) throw this.#endForConnecting();
      noteWaiting();
    }
    throw new UserError(this.#lateText);
  }
}

function lineOf(request: RemoteRequest): string {
  const { numbers, ...rest } = request;
  if (numbers === undefined) return JSON.stringify(request);
  // Base64 needs no escapes, and to search it for them takes longer than to make it.
  return `{"numbers":"${base64Of(numbers)}",${JSON.stringify(rest).slice(1)}`;
}

function base64Of({ buffer, byteOffset, byteLength }: Float64Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString("base64");
}
