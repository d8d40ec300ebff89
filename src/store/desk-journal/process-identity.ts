import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";

/** Names one process for good: its number alone is given to another one some day. */
export interface ProcessIdentity {
  readonly host: string;
  readonly process: number;
  /** `<start time>@<boot id and namespaces>`; empty if the system reports neither. */
  readonly started: string;
}

export function thisProcess(): ProcessIdentity {
  return { host: hostname(), process: process.pid, started: findProcess(process.pid)?.started ?? pidScope() };
}

/** Whether a process is known to be gone. Always false for one of another machine, boot or container. */
export function isGone({ host, process: id, started }: ProcessIdentity): boolean {
  const scope = pidScope();
  if (host !== hostname() || started.replace(/^\d+/, "") !== scope) return false;
  // Another user's process may be hidden in /proc.
  const found = started === scope ? undefined : findProcess(id);
  if (found === undefined) return !exists(id);
  // One that was killed keeps its number until its parent has looked after it, which may take long.
  return found.started !== started || found.state === "Z" || found.state === "X";
}

/**
 * Ends another process of this machine at once, whatever it does and whether it was stopped. Nothing happens to one that
 * runs elsewhere, or if its pid may have been reused.
 */
export function endProcess({ host, process: id, started }: ProcessIdentity): void {
  if (started === "" || id === process.pid || host !== hostname()) return;
  if (findProcess(id)?.started !== started) return;
  try {
    process.kill(id, "SIGKILL");
  } catch {
    // It has ended meanwhile, or is another user's.
  }
}

interface FoundProcess {
  readonly state: string;
  readonly started: string;
}

/** Linux reports it here; see proc(5). */
function findProcess(id: number): FoundProcess | undefined {
  try {
    // This /proc may list the processes of another namespace.
    if (readlinkSync("/proc/self") !== String(process.pid)) return undefined;
    // The name in brackets may hold anything, brackets too.
    const fields = readFileSync(`/proc/${id}/stat`, "latin1").split(") ").at(-1)?.split(" ");
    return fields === undefined ? undefined : { state: fields[0], started: fields[19] + pidScope() };
  } catch {
    return undefined;
  }
}

/** Changes whenever the machine starts. It is empty where it is not known: only Linux tells it. */
export function bootId(): string {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "latin1").trim();
  } catch {
    return "";
  }
}

/** Where pids and start times mean what they mean here. Containers may share a host name and see different pids. */
function pidScope(): string {
  let scope = "";
  try {
    scope += `@${readlinkSync("/proc/self/ns/pid")}`;
    scope += bootId();
    scope += readlinkSync("/proc/self/ns/time");
  } catch {
    // Only Linux has these, and time namespaces only since 5.6.
  }
  return scope;
}

function exists(id: number): boolean {
  try {
    process.kill(id, 0);
    return true;
  } catch (error) {
    // Another user's process cannot be signaled, but is alive.
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}
