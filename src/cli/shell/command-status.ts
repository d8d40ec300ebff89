import { fstatSync } from "node:fs";
import { extname } from "node:path";
import type { Writable } from "node:stream";
import { Worker } from "node:worker_threads";
import type { Command } from "commander";
import { listenToPhases, type Phase, type PhaseNews } from "../../core/phase.ts";
import { printable } from "../../core/printable.ts";
import { sharedCompileCache } from "../../loading/compile-cache.ts";
import { type LateThread, setLateThread } from "../../loading/watchdog/late-thread.ts";
import { runningOwner } from "../../loading/watchdog/watched-call.ts";
import { logFormat } from "./json-log.ts";
import { StatusLine, type StatusStyle } from "./status-line.ts";
import type { StatusThreadData } from "./status-thread.ts";

/** A thread costs 30 ms, which a command that ends before this time is spared. */
const THREAD_AFTER_MS = 1_000;
/** If the command has not started the thread by now, it is held up in an agent's code. */
const LATE_THREAD_AFTER_MS = 1_500;
/** A line that is wider than its terminal cannot be taken away. */
const PHASE_CHARS_MAX = 70;
const LINE_FEED = 10;
/** The method with which a stream does its writing, and the encoding that it gets with bytes. */
const WRITE = "_write";
const AS_BYTES = "buffer" as BufferEncoding;
/** These go on until Ctrl-C. With their first output they have begun to serve, and nobody waits for them any more. */
const SERVERS = /^(?:paper|rehearse|live|watch|serve|exchange|mcp|record|worker|chain up|wallet signer)$/;

/** @returns nothing for a command that is to be quiet */
export function statusOf(command: Command): CommandStatus | undefined {
  if (command.optsWithGlobals()["quiet"] === true) return undefined;
  const words: string[] = [];
  for (let each = command; each.parent !== null; each = each.parent) words.unshift(each.name());
  return new CommandStatus(words.join(" "));
}

/** Keeps the status line of a running command up to date, and out of the way of all other output. */
export class CommandStatus implements Disposable {
  static current: CommandStatus | undefined;
  /** Whether stdout goes where stderr goes. */
  readonly sharesStdout: boolean;
  readonly #name: string;
  readonly #style: StatusStyle;
  readonly #line: StatusLine;
  readonly #undo = new DisposableStack();
  /** Those that have begun and not ended. The last one is shown. */
  readonly #phases: Phase[] = [];
  #isServing = false;
  #thread: Worker | undefined;

  /** @param name such as "data import" */
  constructor(name: string) {
    const { stdout, stderr } = process;
    this.#name = name;
    this.#style = logFormat() === "json" ? "records" : stderr.isTTY ? "bar" : "lines";
    // `write` would put it behind the output for which it makes way.
    const writeNow = stderr[WRITE].bind(stderr);
    this.#line = new StatusLine({
      style: this.#style,
      write: (text) => writeNow(Buffer.from(text), AS_BYTES, () => {}),
    });
    this.sharesStdout = isSameFile(stdout.fd, stderr.fd);
    this.#watch(stderr, { isShared: true });
    this.#watch(stdout, { isShared: this.sharesStdout });
    this.#undo.use(listenToPhases((news) => this.#hear(news)));
    this.#undo.use(setTimeout(() => this.#startThread(), THREAD_AFTER_MS).unref());
    setLateThread({ ...this.#threadPlan(), startsAtMs: 1000 * process.uptime() + LATE_THREAD_AFTER_MS });
    CommandStatus.current = this;
    // The command that owns this process speaks for it.
    if (process.env["TRADESWARM_OWNER"] !== undefined) this.#beginServing();
    this.showPhase();
  }

  /** @param share what is done, 0 to 1 */
  showProgress(share: number, text: string): void {
    this.#set(text, share);
  }

  showPhase(): void {
    const text = `${this.#name}: ${this.#phases.at(-1)?.text ?? "working"}`;
    this.#set(this.#isServing ? "" : printable(text).slice(0, PHASE_CHARS_MAX));
  }

  /** Lets `write` put this chunk where the status line is. */
  makeWayFor(chunk: string | Uint8Array, write: () => void): void {
    if (chunk.length === 0) return write();
    const last = typeof chunk === "string" ? chunk.codePointAt(chunk.length - 1) : chunk.at(-1);
    this.#line.makeWayFor(write, { endsLine: last === LINE_FEED });
  }

  [Symbol.dispose](): void {
    this.#beginServing();
    this.#undo.dispose();
    CommandStatus.current = undefined;
  }

  #hear(news: PhaseNews): void {
    if (news === "waiting") return this.#startThreadIfDue();
    if (news === "serving") return this.#beginServing();
    if ("begun" in news) this.#phases.push(news.begun);
    else if (this.#phases.includes(news.ended)) this.#phases.splice(this.#phases.indexOf(news.ended), 1);
    if (this.#isServing) return;
    if ("begun" in news && news.begun.isLong) this.#startThread();
    this.showPhase();
  }

  #set(text: string, share?: number): void {
    this.#line.set(text, share);
    this.#startThreadIfDue();
  }

  /** Work that never pauses lets no timer fire. */
  #startThreadIfDue(): void {
    if (this.#line.ageMs >= THREAD_AFTER_MS) this.#startThread();
  }

  #beginServing(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    this.showPhase();
    setLateThread(undefined);
    void this.#thread?.terminate();
  }

  #startThread(): void {
    // During an agent's call, the start would count as a callback of the agent's. The watchdog starts the thread then.
    if (this.#thread !== undefined || this.#isServing || runningOwner() !== undefined) return;
    setLateThread(undefined);
    const { url, options } = this.#threadPlan();
    this.#thread = new Worker(new URL(url), options);
    this.#thread.unref();
  }

  #threadPlan(): Pick<LateThread, "url" | "options"> {
    const workerData: StatusThreadData = { memory: this.#line.memory, style: this.#style, fd: process.stderr.fd };
    const env = { NODE_COMPILE_CACHE: sharedCompileCache(), NO_COLOR: process.env["NO_COLOR"] ?? "" };
    const { href } = new URL(`./status-thread${extname(import.meta.url)}`, import.meta.url);
    return { url: href, options: { workerData, argv: process.argv.slice(2), execArgv: [], env } };
  }

  /** It sees what agents, libraries and prompts write too, and the records of the structured log. */
  #watch(stream: Writable, { isShared }: { readonly isShared: boolean }): void {
    const write = stream[WRITE].bind(stream);
    const before = Object.getOwnPropertyDescriptor(stream, WRITE);
    stream[WRITE] = (chunk: string | Uint8Array, encoding, done): void => {
      if (SERVERS.test(this.#name)) this.#beginServing();
      if (isShared) this.makeWayFor(chunk, () => write(chunk, encoding, done));
      else write(chunk, encoding, done);
    };
    this.#undo.defer(() =>
      before === undefined ? Reflect.deleteProperty(stream, WRITE) : Object.defineProperty(stream, WRITE, before),
    );
  }
}

/** A notebook's stdout is in memory, and has no descriptor. */
function isSameFile(...fds: (number | undefined)[]): boolean {
  const [one, other] = fds.map((fd) => (fd === undefined ? undefined : fstatSync(fd, { bigint: true })));
  return one !== undefined && one.dev === other?.dev && one.ino === other.ino;
}
