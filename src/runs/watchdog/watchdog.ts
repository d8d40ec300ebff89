import { url as debuggerUrl } from "node:inspector";
import { extname } from "node:path";
import { setFlagsFromString } from "node:v8";
import { compileFunction } from "node:vm";
import { isMainThread, Worker } from "node:worker_threads";
import type { AgentCode, Isolation, Watch } from "../../agents/guard/isolation.ts";
import { AgentStopped } from "../../agents/guard/isolation.ts";
import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { INT32_MAX, NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { MEMORY_BYTES, MemoryMeter, usedBytes } from "./memory-meter.ts";
import type { Subject, WatchdogData } from "./watchdog-thread.ts";
import { Excess, WatchWord } from "./watch-state.ts";

const Word = { ...WatchWord };
const MIB = 2 ** 20;
/** One array that grows ends the process at about 1 GiB, whatever the heap's limit. */
const CALL_BYTES_MAX = Math.min(512 * MIB, MEMORY_BYTES / 4);
const IMPORT_TIMEOUT_NS = 10 * NS_PER_SECOND;

// A process has one main thread, and so one watchdog.
const state = new Int32Array(new SharedArrayBuffer(4 * Object.keys(Word).length));
const meter = new MemoryMeter();
let thread: Worker | undefined;
let subjects = 0;
let calls = 0;

export const RUN_ISOLATION: Isolation = { watchdog: { watch }, timeoutNs: 5 * NS_PER_SECOND };

/** A desk's process must be back before its lease runs out and its watcher ends it. */
export const DESK_ISOLATION: Isolation = { watchdog: { watch }, timeoutNs: NS_PER_SECOND };

function watch(name: string, onSlow?: () => void): Watch {
  const subject = register({ name, kind: "agent" });
  return {
    run: (timeoutNs, code, self, first, second) => {
      const looks = state[Word.looks];
      const startBytes = state[Word.isLarge] === 1 ? usedBytes() : 0;
      begin(subject, timeoutNs);
      try {
        const returned = enterAgentCode(code, self, first, second);
        throwIfCondemned();
        if (startBytes > 0 && meter.isToBlame(subject, startBytes, usedBytes()))
          throw new AgentStopped("the process is running out of memory, and this agent has taken the most");
        return returned;
      } finally {
        state[Word.call] = 0;
        if (state[Word.looks] !== looks) onSlow?.();
      }
    },
    shield: () => {
      throwIfCondemned();
      state[Word.shielded] = 1;
    },
    unshield: () => {
      state[Word.shielded] = 0;
    },
  };
}

/** The watchdog's thread finds this function on the stack by its name, and starts it again to end a call. */
function enterAgentCode(code: AgentCode, self: unknown, first: unknown, second: unknown): unknown {
  throwIfCondemned();
  return code.call(self, first, second);
}

/**
 * Awaits the import of an agent's file.
 * @param timeoutNs counts only if it is above the default
 * @throws {AgentStopped} if the file's top level loops, waits or allocates without end
 */
export async function watchImport(path: string, load: () => Promise<unknown>, timeoutNs: Nanos): Promise<unknown> {
  const call = begin(register({ name: path, kind: "import" }), Math.max(timeoutNs, IMPORT_TIMEOUT_NS));
  let poll: NodeJS.Timeout | undefined;
  const condemned = new Promise<never>((_, reject) => {
    poll = setInterval(() => {
      if (state[Word.condemned] === call) reject(new AgentStopped(`the import of its file ${excessText()}`));
    }, 10);
  });
  try {
    return await Promise.race([load(), condemned]);
  } finally {
    clearInterval(poll);
    state[Word.call] = 0;
  }
}

function begin(subject: number, timeoutNs: Nanos): number {
  calls = (calls % INT32_MAX) + 1;
  state[Word.subject] = subject;
  state[Word.timeoutMs] = Math.min(INT32_MAX, Math.ceil(timeoutNs / NS_PER_MILLISECOND));
  state[Word.condemned] = -1;
  state[Word.shielded] = 0;
  state[Word.call] = calls;
  return calls;
}

function throwIfCondemned(): void {
  if (state[Word.condemned] === state[Word.call]) throw new AgentStopped(`it ${excessText()}`);
}

function excessText(): string {
  return state[Word.excess] === Excess.memory
    ? `took more than ${Math.round(CALL_BYTES_MAX / MIB)} MiB of memory at once`
    : `did not return within ${formatDuration(state[Word.timeoutMs] * NS_PER_MILLISECOND)} (timeout)`;
}

/** Starts the thread at the first need, but not under `--inspect`: a breakpoint would look like a loop. */
function register(subject: Subject): number {
  if (subjects === 0 && isMainThread && debuggerUrl() === undefined) {
    const workerData: WatchdogData = { state, callBytesMax: CALL_BYTES_MAX, largeBytes: MEMORY_BYTES / 4 };
    thread = new Worker(new URL(`./watchdog-thread${extname(import.meta.url)}`, import.meta.url), {
      workerData,
      execArgv: [],
    });
    thread.unref();
    keepEntryUnoptimized();
  }
  thread?.postMessage(subject, []);
  return subjects++;
}

/** V8 can abort when it restarts a frame that was inlined into optimized code. */
function keepEntryUnoptimized(): void {
  setFlagsFromString("--allow-natives-syntax");
  const neverOptimize = compileFunction("%NeverOptimizeFunction(code)", ["code"]) as (code: unknown) => void;
  neverOptimize(enterAgentCode);
  setFlagsFromString("--no-allow-natives-syntax");
}
