// Watches the main thread's calls into agents. Its inspector session is in-process: no port is opened.
import { writeSync } from "node:fs";
import { Session } from "node:inspector";
import { parentPort, workerData } from "node:worker_threads";
import { MainThreadTime } from "./main-thread-time.ts";
import { Excess, WatchWord } from "./watch-state.ts";
import { Unwinder } from "./unwinder.ts";

/** Someone to watch. The main thread posts each to the watchdog, which numbers them from 0. */
export interface Subject {
  readonly name: string;
}

export interface WatchdogData {
  readonly state: Int32Array;
  /** By how much the process may grow during one call. */
  readonly callBytesMax: number;
  readonly largeBytes: number;
}

const LOOK_MS = 20;
/** How long a condemned call has to reach a safepoint, before the debugger steps in. */
const GRACE_MS = 200;
/** How long a condemned call may take to be unwound, and then the process to exit. */
const UNWIND_MS = 5_000;
const EXIT_MS = 1_000;

const { state, callBytesMax, largeBytes } = workerData as WatchdogData;
const subjects: Subject[] = [];
const time = new MainThreadTime();
let isEnding = false;
/** The call seen last. */
let seen = { call: 0, ms: 0, startBytes: 0, condemnedMs: 0 };
let session: Session | undefined;
let unwinder: Unwinder | undefined;

parentPort?.on("message", (subject: Subject) => subjects.push(subject));
setInterval(look, LOOK_MS);

function look(): void {
  const bytes = process.memoryUsage.rss();
  const call = Atomics.load(state, WatchWord.call);
  Atomics.add(state, WatchWord.looks, 1);
  Atomics.store(state, WatchWord.isLarge, bytes > largeBytes ? 1 : 0);
  if (call === 0 || call !== seen.call) {
    seen = { call, ms: 0, startBytes: bytes, condemnedMs: 0 };
    unwinder?.close();
    session?.disconnect();
    session = undefined;
    unwinder = undefined;
    return;
  }
  const lapMs = time.lapMs(LOOK_MS);
  seen.ms += lapMs;
  if (seen.condemnedMs === 0) {
    const isGreedy = bytes - seen.startBytes > callBytesMax;
    if (!isGreedy && seen.ms < state[WatchWord.timeoutMs]) return;
    Atomics.store(state, WatchWord.excess, isGreedy ? Excess.memory : Excess.time);
    Atomics.store(state, WatchWord.condemned, call);
  }
  seen.condemnedMs += lapMs;
  interrupt(subjects[state[WatchWord.subject]]);
}

function interrupt({ name }: Subject): void {
  // Memory cannot wait that long.
  const isUrgent = state[WatchWord.excess] === Excess.memory;
  if (isEnding || seen.condemnedMs <= (isUrgent ? LOOK_MS : GRACE_MS)) return;
  session ??= connect();
  if (seen.condemnedMs < UNWIND_MS) {
    unwinder?.advance();
    return;
  }
  isEnding = true;
  writeSync(2, `error: ${name} does not return and cannot be interrupted, so the process ends\n`);
  // Otherwise the exit would count as the agent's, and be refused.
  Atomics.store(state, WatchWord.shielded, 1);
  session.post("Runtime.evaluate", { expression: "process.exit(1)" });
  setTimeout(() => process.kill(process.pid, "SIGKILL"), EXIT_MS);
}

function connect(): Session {
  const opened = new Session();
  opened.connectToMainThread();
  unwinder = new Unwinder(opened, isInCondemnedCode);
  return opened;
}

function isInCondemnedCode(): boolean {
  return state[WatchWord.call] === state[WatchWord.condemned] && state[WatchWord.shielded] === 0;
}
