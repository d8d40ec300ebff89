import { readFileSync } from "node:fs";
import { hostname } from "node:os";

/** Names one process for good: its number alone is given to another one some day. */
export interface ProcessIdentity {
  readonly host: string;
  readonly process: number;
  /** The start time by its machine's clock; empty if the system does not report it. */
  readonly started: string;
}

export function thisProcess(): ProcessIdentity {
  return { host: hostname(), process: process.pid, started: findProcess(process.pid)?.started ?? "" };
}

/** Whether a process is known to be gone. Always false for processes on other machines. */
export function isGone({ host, process: id, started }: ProcessIdentity): boolean {
  if (host !== hostname()) return false;
  if (started === "") return !exists(id);
  const found = findProcess(id);
  // One that was killed keeps its number until its parent has looked after it, which may take long.
  return found?.started !== started || found.state === "Z" || found.state === "X";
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
    // The name in brackets may hold anything, brackets too.
    const fields = readFileSync(`/proc/${id}/stat`, "latin1").split(") ").at(-1)?.split(" ");
    return fields === undefined ? undefined : { state: fields[0], started: fields[19] };
  } catch {
    return undefined;
  }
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
