// Shows a command's status line while the command's own thread is busy.
import { writeSync } from "node:fs";
import { workerData } from "node:worker_threads";
import { StatusLine, type StatusStyle } from "./status-line.ts";

export interface StatusThreadData {
  readonly memory: SharedArrayBuffer;
  readonly style: StatusStyle;
  /** Of stderr. A thread's `process.stderr` would wait for the main thread. */
  readonly fd: number;
}

const LOOK_MS = 200;

const { memory, style, fd } = workerData as StatusThreadData;
const line = new StatusLine({ memory, style, write });
line.showIfDue();
setInterval(() => line.showIfDue(), LOOK_MS);

function write(text: string): void {
  try {
    writeSync(fd, text);
  } catch {
    // A stderr that is closed or full must not abort the command.
  }
}
