// What the system tells a thread about its process's parent and children.
import { spawnSync } from "node:child_process";
import { globSync, openSync, readFileSync, readSync } from "node:fs";
import { uptime } from "node:os";

const CLOCK_TICK_MS = 10;
const StatField = { startTicks: 19 } as const;

/** Where there is no /proc, each look at a process starts a program. */
const PS_INTERVAL_MS = 500;
const STATE_BY_PROC = `state() { read -r stat < /proc/$1/stat || stat=Z; stat=\${stat##*) }; echo \${stat%% *}; }`;
const STATE_BY_PS = `state() { printf %.1s $(ps -o state= -p $1 || echo Z); }`;

/** Two stopped processes cannot see each other die, so a shell looks after the parent ($1) and the child ($2). */
const SUSPEND = `
  kill -STOP $2
  while [ $(state $1) = T ] && [ $(state $2) != Z ]; do kill -STOP $2; sleep 0.05; done
  if [ $(state $1) = Z ]; then kill -KILL -$2; elif [ $(state $2) = Z ]; then kill -CONT $1; else kill -CONT $2; fi`;

let nextPsMs = 0;
/** It is read 50 times a second for months, so it stays open. */
let parentsStat: number | undefined;
/** Enough for the pid, the name and the state. */
const statStart = Buffer.alloc(64);

/** Suspends this process for as long as its parent is suspended, which cannot pass SIGSTOP on. */
export function suspendWithParent(platform: NodeJS.Platform): void {
  const { pid, ppid } = process;
  const hasProc = platform === "linux";
  if ((hasProc ? parentsState(ppid) : stateByPs(ppid)) !== "T") return;
  const script = (hasProc ? STATE_BY_PROC : STATE_BY_PS) + SUSPEND;
  const { error } = spawnSync("/bin/sh", ["-c", script, "sh", String(ppid), String(pid)], { stdio: "ignore" });
  if (error !== undefined) process.kill(pid, "SIGSTOP");
}

function parentsState(ppid: number): string | undefined {
  try {
    parentsStat ??= openSync(`/proc/${ppid}/stat`, "r");
    const stat = statStart.toString("latin1", 0, readSync(parentsStat, statStart, 0, statStart.length, 0));
    return stat[stat.lastIndexOf(")") + 2];
  } catch {
    return undefined;
  }
}

function stateByPs(pid: number): string | undefined {
  if (performance.now() < nextPsMs) return undefined;
  nextPsMs = performance.now() + PS_INTERVAL_MS;
  return String(spawnSync("ps", ["-o", "state=", "-p", String(pid)], { timeout: PS_INTERVAL_MS }).stdout).trim()[0];
}

/** On Linux, kills the programs started in the last `ageMs`, and their children, so that an `execSync` returns. */
export function endRecentPrograms(ageMs: number): void {
  const sinceMs = uptime() * 1000 - ageMs - CLOCK_TICK_MS;
  const pids = childrenOf(process.pid).filter(
    (pid) => Number(statOf(pid)[StatField.startTicks]) * CLOCK_TICK_MS >= sinceMs,
  );
  for (const pid of pids) {
    pids.push(...childrenOf(pid));
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // It has ended by itself.
    }
  }
}

function childrenOf(pid: number): number[] {
  return globSync(`/proc/${pid}/task/*/children`).flatMap((path) => read(path).match(/\d+/g)?.map(Number) ?? []);
}

/** The fields after the name. */
function statOf(pid: number): string[] {
  const stat = read(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

function read(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}
