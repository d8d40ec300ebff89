// An agent's call may keep the main thread from its timers for long. The watchdog can then start a thread in its place.
import type { WorkerOptions } from "node:worker_threads";

export interface LateThread {
  readonly url: string;
  readonly options: WorkerOptions;
  /** By `process.uptime`, in ms. */
  readonly startsAtMs: number;
}

let wanted: LateThread | undefined;
let tellWatchdog: ((late: LateThread | undefined) => void) | undefined;

/** It is started only if the process has a watchdog by then. Undefined calls it off, or ends it. */
export function setLateThread(late: LateThread | undefined): void {
  if (late !== wanted) tellWatchdog?.(late);
  wanted = late;
}

export function passOnLateThreads(tell: (late: LateThread | undefined) => void): void {
  tellWatchdog = tell;
  if (wanted !== undefined) tell(wanted);
}
