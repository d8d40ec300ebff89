import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fstatSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import { getHeapStatistics } from "node:v8";
import { ExitCode } from "../../core/errors.ts";
import type { Culprit, Suspect, WatchdogNews } from "../../loading/watchdog/culprits.ts";
import { LOST_HANDOVER_BYTES, SUPERVISOR_FD } from "../../loading/watchdog/culprits.ts";
import { JOB_COUNTS, jobBytesOf, type JobSize, jobSizeOf } from "../../loading/watchdog/job-size.ts";
import { MACHINE_BYTES } from "../../loading/watchdog/memory-meter.ts";
import {
  fillsHeap,
  givenHeapBytes,
  hoardingText,
  tooLargeForHeapText,
  tooLargeForMachineText,
} from "../../loading/watchdog/out-of-memory.ts";
import { collectorFlagsFor } from "./collector-flags.ts";
import { DumpFilter } from "./heap-dump.ts";
import { REPEATED_SIGNAL_MS } from "./interrupt.ts";

const RESTARTS_MAX = 20;
/** After the child's end, a program that its agent has started may still hold its stderr open. */
const LAST_WORDS_MS = 200;
/** How V8 and native code end a process. */
const CRASH = /^SIG(?:ABRT|SEGV|TRAP|ILL|BUS|FPE)$/;
const CRASHED = "ran out of memory or crashed in native code";

interface Ending {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly suspect: Suspect | null;
  readonly isInterrupted: boolean;
  /** These two are known only of a command that tests one agent. */
  readonly size: JobSize;
  readonly isHeapFull: boolean;
}

/**
 * The last resort against an agent that cannot be stopped within its process. Runs the command in a child, and starts it
 * again with the culprit set aside: a run repeats itself up to that call, and a desk or a market resumes from its journal.
 * @param soleAgent the file that the command tests: its failure ends the command
 * @returns the exit code
 */
export async function supervise(args: readonly string[], handover: number, soleAgent?: string): Promise<number> {
  const culprits: Culprit[] = [];
  process.stderr.on("error", () => undefined);
  for (let starts = 1; ; starts++) {
    const ending = await runChild(args, culprits, handover, soleAgent !== undefined);
    // A sweep leaves a handover if it runs its strategy on the main thread. Its successor uses other threads alone.
    const mayGoOn = soleAgent !== undefined && starts === 1 && fstatSync(handover).size > LOST_HANDOVER_BYTES;
    const hasCrashed = CRASH.test(ending.signal ?? "") || culpritOf(ending) !== undefined;
    if (mayGoOn && hasCrashed && !ending.isInterrupted) continue;
    const lack = soleAgent === undefined ? undefined : lackOfMemory(ending, soleAgent);
    if (lack !== undefined) {
      process.stderr.write(`${process.stderr.isTTY ? "\n" : ""}error: ${lack}\n`);
      return ExitCode.usage;
    }
    const culprit = culpritOf(ending);
    if (culprit === undefined) {
      // The watchdog sees neither into worker threads nor into very short calls.
      if (soleAgent !== undefined && CRASH.test(ending.signal ?? "")) {
        process.stderr.write(`error: the process that ran ${soleAgent} ${CRASHED} (${ending.signal})\n`);
        return ExitCode.usage;
      }
      if (ending.signal !== null) process.kill(process.pid, ending.signal);
      return ending.code ?? ExitCode.failed;
    }
    const { name, subject, message } = culprit;
    process.stderr.write(`error: ${name} took the process down: ${message}\n`);
    if (ending.isInterrupted) return ExitCode.interrupted;
    if (soleAgent !== undefined) return ExitCode.usage;
    if (fstatSync(handover).size === LOST_HANDOVER_BYTES) {
      process.stderr.write("it cannot start again: TMPDIR is full\n");
      return ExitCode.failed;
    }
    const earlier = culprits.filter((each) => each.name === name && each.subject === subject).length;
    if (earlier > 1 || culprits.length === RESTARTS_MAX) {
      process.stderr.write(`giving up after ${culprits.length} restarts\n`);
      return ExitCode.failed;
    }
    // One that fails at another call each time is left out from the start.
    culprits.unshift(earlier === 0 ? culprit : { ...culprit, turn: 0 });
    process.stderr.write(`starting again with ${name} set aside\n`);
  }
}

/** Opens the file of `Handover`. @returns undefined if no folder is writable */
export function openHandover(): number | undefined {
  for (const parent of [tmpdir(), ".", "/dev/shm"]) {
    try {
      const folder = mkdtempSync(join(parent, "tradeswarm-"));
      const file = openSync(join(folder, "handover"), "a+", 0o600);
      rmSync(folder, { recursive: true });
      return file;
    } catch {
      // A container's file system may be read-only.
    }
  }
  return undefined;
}

/** Whoever happens to run when the memory ends need not have used it up, so the job's size decides. */
function lackOfMemory({ signal, suspect, size, isHeapFull }: Ending, agent: string): string | undefined {
  const isKilled = signal === "SIGKILL" && suspect?.message === undefined;
  if (isKilled && jobBytesOf(size) > MACHINE_BYTES / 2) return tooLargeForMachineText(size, MACHINE_BYTES);
  if (!isHeapFull) return undefined;
  const heapBytes = givenHeapBytes() ?? getHeapStatistics().heap_size_limit;
  if (fillsHeap(size, heapBytes)) return tooLargeForHeapText(size, heapBytes);
  if (size.symbols > 0) return `${agent} failed: ${hoardingText(size, heapBytes)}`;
  // Before the data is known, either that is being read or the agent's file is being imported.
  return suspect === null ? tooLargeForHeapText(size, heapBytes) : undefined;
}

function culpritOf({ signal, suspect }: Ending): Culprit | undefined {
  if (suspect === null || signal === null) return undefined;
  if (CRASH.test(signal)) return { ...suspect, message: `it ${CRASHED} (${signal})` };
  const { message } = suspect;
  return signal === "SIGKILL" && message !== undefined ? { ...suspect, message } : undefined;
}

async function runChild(
  args: readonly string[],
  culprits: readonly Culprit[],
  handover: number,
  isOfOneAgent: boolean,
): Promise<Ending> {
  // The market of `paper` reports its address, and outlives `paper` until the desks have canceled their orders.
  const relays = args[0] === "serve" && process.connected;
  const nodeFlags = [...collectorFlagsFor(args[0]), ...process.execArgv];
  // In a process group of its own, the child gets each signal once, and its own children can be ended with it.
  const child = spawn(process.execPath, [...nodeFlags, process.argv[1], ...args], {
    detached: true,
    env: { ...process.env, TRADESWARM_CULPRITS: JSON.stringify(culprits) },
    stdio: isOfOneAgent
      ? ["inherit", "inherit", "pipe", "pipe", handover, process.stderr.fd]
      : ["inherit", "inherit", "inherit", "pipe", handover, ...(relays ? ["ipc" as const] : [])],
  });
  const dump = child.stderr && new DumpFilter(child.stderr);
  child.once("exit", () => setTimeout(() => child.stderr?.destroy(), LAST_WORDS_MS).unref());
  child.on("message", (message) => process.connected && process.send?.(message));
  const watchdog = child.stdio[SUPERVISOR_FD] as Duplex;
  let suspect: Suspect | null = null;
  let size = jobSizeOf(JOB_COUNTS);
  let isInterrupted = false;
  watchdog.on("error", () => undefined);
  createInterface(watchdog)
    .on("line", (line) => {
      const news = JSON.parse(line) as WatchdogNews;
      if (news !== null && "size" in news) size = news.size;
      else suspect = news;
    })
    .on("error", () => undefined);
  // Without a listener, a second signal ends this process, and the watchdog then ends the child.
  const interrupt = (signal: NodeJS.Signals = "SIGINT"): void => {
    if (isInterrupted) return;
    const stopListening = (): void => {
      for (const event of ["SIGINT", "SIGTERM", "disconnect"]) process.off(event, interrupt);
    };
    if (isOfOneAgent) setTimeout(stopListening, REPEATED_SIGNAL_MS).unref();
    else stopListening();
    isInterrupted = true;
    // Only SIGINT can break into a run that a sweep makes on its main thread.
    child.kill(args[0] === "sweep" ? "SIGINT" : signal);
    watchdog.write("\n");
  };
  const listeners = Object.entries({
    SIGINT: interrupt,
    SIGHUP: () => void (isInterrupted || interrupt()),
    SIGTERM: interrupt,
    disconnect: relays ? () => void child.send("orphaned", () => undefined) : interrupt,
    SIGTSTP: () => void (child.kill("SIGSTOP") && process.kill(process.pid, "SIGSTOP")),
    SIGCONT: () => void child.kill("SIGCONT"),
  });
  for (const [event, listener] of listeners) process.on(event, listener);
  const [code, signal] = (await once(child, "close")) as [Ending["code"], Ending["signal"]];
  for (const [event, listener] of listeners) process.off(event, listener);
  if (signal !== null) endGroup(child);
  return { code, signal, suspect, isInterrupted, size, isHeapFull: dump?.finish() === true };
}

/** Ends what an agent was waiting for, such as the program of an `execSync`. */
function endGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // The group is empty.
  }
}
