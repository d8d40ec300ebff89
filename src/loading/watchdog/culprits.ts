// What a supervisor and the watchdog of its child process tell each other.
import type { JobSize } from "./job-size.ts";

/** The child's end of their socket. The watchdog sends lines of `WatchdogNews`; any byte to it means Ctrl-C. */
export const SUPERVISOR_FD = 3;
/** See `Handover`. */
export const HANDOVER_FD = 4;
/** The size that marks it as incomplete. No line is that short. */
export const LOST_HANDOVER_BYTES = 1;

/** An agent, or an agent's file, that took an earlier process of this command down. */
export interface Culprit {
  readonly name: string;
  /** Its number at the watchdog, which tells the runs of a contest apart. */
  readonly subject: number;
  /** Which of the calls to it did that, or scheduled the callback that did. */
  readonly turn: number;
  readonly message: string;
}

/** Whose code has been running for a while. It has a `message` once the process may be killed on its account. */
export type Suspect = Omit<Culprit, "message"> & { readonly message?: string | undefined };

export type WatchdogNews = Suspect | null | { readonly size: JobSize };

const inherited = process.env["TRADESWARM_CULPRITS"];
// Processes that this one starts have no such socket.
delete process.env["TRADESWARM_CULPRITS"];

export const HAS_SUPERVISOR: boolean = inherited !== undefined;
export const CULPRITS = JSON.parse(inherited ?? "[]") as readonly Culprit[];
/** The process that the user started. It outlasts restarts, and its signals act on this one. */
export const COMMAND_PID: number = HAS_SUPERVISOR ? process.ppid : process.pid;
