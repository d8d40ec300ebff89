// Watches the main thread's calls into agents. Its inspector session is in-process: no port is opened.
import { writeSync } from "node:fs";
import { Session } from "node:inspector";
import { Socket } from "node:net";
import { parentPort, Worker, workerData } from "node:worker_threads";
import type { Suspect } from "./culprits.ts";
import { SUPERVISOR_FD } from "./culprits.ts";
import { jobBytesOf, type JobSize, jobSizeOf } from "./job-size.ts";
import type { LateThread } from "./late-thread.ts";
import { MainThreadTime } from "./main-thread-time.ts";
import { endRecentPrograms, suspendWithParent } from "./related-processes.ts";
import { Excess, excessText, WatchWord } from "./watch-state.ts";
import { Unwinder } from "./unwinder.ts";

/** Someone to watch. The main thread posts each to the watchdog, which numbers them from 0. */
export interface Subject {
  readonly name: string;
  /** Whether the process is a desk, which its watcher may kill. */
  readonly isOnDesk?: boolean;
}

export type WatchdogMode = "watching" | "resting";

export interface WatchdogData {
  readonly state: Int32Array;
  /** By how much the process may grow during one call. */
  readonly callBytesMax: number;
  /** The main thread's `JOB_COUNTS`. */
  readonly jobCounts: Float64Array;
  /** Besides what the job needs. */
  readonly largeBytes: number;
  readonly hasSupervisor: boolean;
  readonly platform: NodeJS.Platform;
}

const LOOK_MS = 20;
/** While no call is open, only one look in so many measures the process's memory. */
const IDLE_LOOKS = 10;
/** How long a condemned call has to reach a safepoint, before the debugger steps in. */
const GRACE_MS = 200;
/** How long a condemned call may take to be unwound, and then the process to exit. */
const UNWIND_MS = 5_000;
const EXIT_MS = 1_000;
/** Less where the process is started again: a desk must be gone before its watcher halts it. */
const SUPERVISED_UNWIND_MS = 1_500;
/** If a desk is killed after so long in one call, that call is taken for the reason. */
const STUCK_MS = 2_000;
/** The timeout after Ctrl-C. */
const INTERRUPTED_MS = 500;

const { state, callBytesMax, jobCounts, largeBytes, hasSupervisor, platform } = workerData as WatchdogData;
const subjects: Subject[] = [];
const time = new MainThreadTime();
let isEnding = false;
let isInterrupted = false;
let reported = "null";
let reportedSize = "";
let lookedMs = 0;
let idleLooks = 0;
/** The call seen last, which began after `afterMs`. */
let seen = { call: 0, afterMs: 0, ms: 0, startBytes: 0, condemnedMs: 0 };
let session: Session | undefined;
let unwinder: Unwinder | undefined;
let looking: NodeJS.Timeout | undefined = setInterval(look, LOOK_MS);
let lateTimer: NodeJS.Timeout | undefined;
let lateThread: Worker | undefined;

parentPort?.on("message", (message: Subject | WatchdogMode | { readonly late: LateThread | undefined }) => {
  if (typeof message !== "string" && "late" in message) return planLateThread(message.late);
  if (typeof message !== "string") return void subjects.push(message);
  clearInterval(looking);
  looking = message === "watching" ? setInterval(look, LOOK_MS) : undefined;
});
const supervisor = hasSupervisor ? new Socket({ fd: SUPERVISOR_FD }) : undefined;
supervisor
  ?.on("data", () => (isInterrupted = true))
  .on("error", () => undefined)
  // This process leads its group.
  .on("close", () => process.kill(-process.pid, "SIGKILL"));

function planLateThread(wanted: LateThread | undefined): void {
  clearTimeout(lateTimer);
  void lateThread?.terminate();
  if (wanted === undefined) return;
  const start = (): void => void (lateThread = new Worker(new URL(wanted.url), wanted.options));
  lateTimer = setTimeout(start, Math.max(1, wanted.startsAtMs - 1000 * process.uptime()));
}

function look(): void {
  if (hasSupervisor) suspendWithParent(platform);
  const afterMs = lookedMs;
  lookedMs = performance.now();
  Atomics.add(state, WatchWord.looks, 1);
  // Sleeping for longer would not do: waking this thread would cost each call a system call.
  const isIdle = seen.call === 0 && Atomics.load(state, WatchWord.call) === 0;
  idleLooks = isIdle ? (idleLooks + 1) % IDLE_LOOKS : 0;
  if (idleLooks > 0) return;
  const bytes = process.memoryUsage.rss();
  const call = Atomics.load(state, WatchWord.call);
  const size = jobSizeOf(jobCounts);
  Atomics.store(state, WatchWord.isLarge, bytes - jobBytesOf(size) > largeBytes ? 1 : 0);
  if (size.symbols > 0) reportSize(size);
  if (call === 0 || call !== seen.call) {
    seen = { call, afterMs, ms: 0, startBytes: bytes, condemnedMs: 0 };
    unwinder?.close();
    session?.disconnect();
    session = undefined;
    unwinder = undefined;
    report(null);
    return;
  }
  const subject = subjects.at(state[WatchWord.subject]);
  if (subject === undefined) return;
  const suspect = { name: subject.name, subject: state[WatchWord.subject], turn: state[WatchWord.turn] };
  const isStuck = subject.isOnDesk === true && seen.ms > STUCK_MS;
  report({ ...suspect, message: isStuck ? "it held up the desk until the process was killed" : undefined });
  const lapMs = time.lapMs(LOOK_MS);
  seen.ms += lapMs;
  if (seen.condemnedMs === 0) {
    const isGreedy = bytes - seen.startBytes > callBytesMax;
    const isLate = seen.ms >= state[WatchWord.timeoutMs];
    if (!isGreedy && !isLate && !(isInterrupted && seen.ms >= INTERRUPTED_MS)) return;
    Atomics.store(state, WatchWord.excess, isGreedy ? Excess.memory : isLate ? Excess.time : Excess.interrupt);
    Atomics.store(state, WatchWord.condemned, call);
  }
  seen.condemnedMs += lapMs;
  interrupt(suspect);
}

/** A crash gives no warning, so the supervisor learns of every call that lasts. */
function report(suspect: Suspect | null): void {
  const line = JSON.stringify(suspect);
  if (line !== reported) supervisor?.write(`${line}\n`);
  reported = line;
}

function reportSize(size: JobSize): void {
  const line = JSON.stringify({ size });
  if (line !== reportedSize) supervisor?.write(`${line}\n`);
  reportedSize = line;
}

function interrupt(suspect: Suspect): void {
  // Memory cannot wait that long.
  const isUrgent = state[WatchWord.excess] === Excess.memory;
  if (isEnding || seen.condemnedMs <= (isUrgent ? LOOK_MS : GRACE_MS)) return;
  session ??= connect();
  if (seen.condemnedMs < (hasSupervisor ? SUPERVISED_UNWIND_MS : UNWIND_MS)) {
    // A call that returns saves a restart.
    if (isInCondemnedCode()) endRecentPrograms(performance.now() - seen.afterMs);
    unwinder?.advance();
    return;
  }
  isEnding = true;
  if (hasSupervisor) {
    report({ ...suspect, message: `${excessText(state, callBytesMax)} and could not be interrupted` });
    process.kill(process.pid, "SIGKILL");
    return;
  }
  writeSync(2, `error: ${suspect.name} does not return and cannot be interrupted, so the process ends\n`);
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
