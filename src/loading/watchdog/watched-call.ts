import { url as debuggerUrl } from "node:inspector";
import { extname } from "node:path";
import { setFlagsFromString } from "node:v8";
import { compileFunction } from "node:vm";
import { isMainThread, Worker } from "node:worker_threads";
import { sharedCompileCache } from "../compile-cache.ts";
import type { AgentCode } from "../../agents/guard/isolation.ts";
import { AgentStopped, messageOf } from "../../agents/guard/isolation.ts";
import type { Nanos } from "../../core/units.ts";
import { INT32_MAX, NS_PER_MILLISECOND } from "../../core/units.ts";
import type { CodeOwner } from "./code-owner.ts";
import { HAS_SUPERVISOR } from "./culprits.ts";
import { JOB_COUNTS } from "./job-size.ts";
import { passOnLateThreads } from "./late-thread.ts";
import { MEMORY_BYTES, MemoryMeter, usedBytes } from "./memory-meter.ts";
import type { Subject, WatchdogData, WatchdogMode } from "./watchdog-thread.ts";
import { excessText, WatchWord } from "./watch-state.ts";

const Word = { ...WatchWord };
const MIB = 2 ** 20;
/** One array that grows ends the process at about 1 GiB, whatever the heap's limit. */
const CALL_BYTES_MAX = Math.min(512 * MIB, MEMORY_BYTES / 4);

const CALL = Reflect.get(Function.prototype, "call");
/** Stands for `code.call`, which `enterAgentCode` would look up each time, since it is never optimized. */
const callOn = CALL.bind(CALL) as (code: AgentCode, self: unknown, first: unknown, second: unknown) => unknown;

// A process has one main thread, and so one watchdog.
const state = new Int32Array(new SharedArrayBuffer(4 * Object.keys(Word).length));
const meter = new MemoryMeter();
let thread: Worker | undefined;
let subjects = 0;
let calls = 0;
let toldTimeoutNs = NaN;
/** It is not stored anew for each call, because V8 would note each time that an old object points to a young one. */
let lastOwner: CodeOwner | undefined;
let isRunning = false;
state[Word.condemned] = -1;
// The thread also ends a process whose supervisor is gone.
if (HAS_SUPERVISOR) startWatchdog();

/** A worker thread has no watchdog. It can post this to its parent, which then sees a call that does not end. */
export const WATCH_STATE: Int32Array = state;

/** Calls `code` on `self`. @throws {AgentStopped} if its owner has failed, before or during the call */
export function runAs(owner: CodeOwner, code: AgentCode, self: unknown, first: unknown, second: unknown): unknown {
  throwIfFailed(owner);
  const startBytes = meteredBytes();
  let returned: unknown;
  beginCall(owner.subject, owner.timeoutNs);
  setOwner(owner, owner.turns);
  try {
    returned = enterAgentCode(code, self, first, second);
  } catch (error) {
    // A getter of what was thrown is the agent's code too, and may loop.
    const earlier = owner.failure;
    messageOf(error);
    throw owner.failure === earlier ? error : owner.failure;
  } finally {
    isRunning = false;
    endCall(owner);
  }
  chargeMemory(owner, startBytes);
  throwIfFailed(owner);
  return returned;
}

/** 0 while the process is too small to be worth metering. */
export function meteredBytes(): number {
  return state[Word.isLarge] === 1 ? usedBytes() : 0;
}

export function chargeMemory(owner: CodeOwner, startBytes: number): void {
  if (startBytes > 0 && meter.isToBlame(owner, startBytes, usedBytes()))
    owner.fail(new AgentStopped("the process is running out of memory, and this agent has taken the most"));
}

function throwIfFailed({ failure }: CodeOwner): void {
  if (failure !== undefined) throw failure;
}

/** The watchdog's thread finds this function on the stack by its name, and starts it again to end a call. */
function enterAgentCode(code: AgentCode, self: unknown, first: unknown, second: unknown): unknown {
  safepoint();
  return callOn(code, self, first, second);
}

export function beginCall(subject: number, timeoutNs: Nanos): void {
  calls = calls === INT32_MAX ? 1 : calls + 1;
  state[Word.subject] = subject;
  if (timeoutNs !== toldTimeoutNs) {
    toldTimeoutNs = timeoutNs;
    state[Word.timeoutMs] = Math.min(INT32_MAX, Math.ceil(timeoutNs / NS_PER_MILLISECOND));
  }
  state[Word.condemned] = -1;
  state[Word.shielded] = 0;
  state[Word.call] = calls;
}

export function endCall(owner: CodeOwner): void {
  if (isCondemned()) failForExcess(owner);
  state[Word.call] = 0;
}

/** For a call that was broken off from outside, and so could not end itself. */
export function abandonCall(): void {
  isRunning = false;
  state[Word.call] = 0;
}

export function isCallOpen(): boolean {
  return state[Word.call] !== 0;
}

/** Whose code is running; undefined for the run's own. */
export function runningOwner(): CodeOwner | undefined {
  return isRunning && state[Word.shielded] === 0 ? lastOwner : undefined;
}

export function setOwner(owner: CodeOwner | undefined, turn = 0): void {
  isRunning = owner !== undefined;
  if (owner === undefined) return;
  if (owner !== lastOwner) lastOwner = owner;
  state[Word.subject] = owner.subject;
  state[Word.turn] = turn;
}

export function runningTurn(): number {
  return state[Word.turn];
}

/** @throws {AgentStopped} if the running code has to stop */
export function safepoint(): void {
  if (!isCondemned()) return;
  const owner = runningOwner();
  if (owner !== undefined) throw failForExcess(owner);
}

export function isCondemned(): boolean {
  return state[Word.condemned] === state[Word.call];
}

export function condemn(): void {
  state[Word.condemned] = state[Word.call];
}

export function shield(): void {
  safepoint();
  state[Word.shielded] = 1;
}

export function unshield(): void {
  state[Word.shielded] = 0;
}

export function looksSoFar(): number {
  return state[Word.looks];
}

function failForExcess(owner: CodeOwner): AgentStopped {
  return owner.failure ?? owner.fail(new AgentStopped(excessText(state, CALL_BYTES_MAX)));
}

export function register(subject: Subject): number {
  startWatchdog();
  thread?.postMessage(subject, []);
  return subjects++;
}

/** A process that waits for its next command lets the watchdog rest, whose looks would cost processor time. */
export function setWatchdog(mode: WatchdogMode): void {
  thread?.postMessage(mode, []);
}

/** Not under `--inspect`: a breakpoint would look like a loop. */
export function startWatchdog(): void {
  if (thread !== undefined || !isMainThread || debuggerUrl() !== undefined) return;
  const workerData: WatchdogData = {
    state,
    callBytesMax: CALL_BYTES_MAX,
    jobCounts: JOB_COUNTS,
    largeBytes: MEMORY_BYTES / 4,
    hasSupervisor: HAS_SUPERVISOR,
    platform: process.platform,
  };
  // It changes a flag for a moment, in which the thread would refuse the cached code of Node's own modules.
  keepEntryUnoptimized();
  thread = new Worker(new URL(`./watchdog-thread${extname(import.meta.url)}`, import.meta.url), {
    workerData,
    execArgv: [],
    // A thread does not inherit the cache, and without it would load the TypeScript compiler anew.
    env: { NODE_COMPILE_CACHE: sharedCompileCache() },
  });
  thread.unref();
  passOnLateThreads((late) => thread?.postMessage({ late }, []));
}

/** V8 can abort when it restarts a frame that was inlined into optimized code. */
function keepEntryUnoptimized(): void {
  setFlagsFromString("--allow-natives-syntax");
  const neverOptimize = compileFunction("%NeverOptimizeFunction(code)", ["code"]) as (code: unknown) => void;
  neverOptimize(enterAgentCode);
  setFlagsFromString("--no-allow-natives-syntax");
}
