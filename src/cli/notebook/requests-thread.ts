// Reads a notebook's requests. As a thread, it also notices the end of Python while the engine computes.
import { Socket } from "node:net";
import { parentPort } from "node:worker_threads";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";

/** A line of stdin. */
export interface Command {
  readonly args: readonly string[];
  /** Python's working directory. */
  readonly folder: string;
}

/** An idle engine ends by itself within this time. */
const GRACE_MS = 500;

for await (const line of boundedLines(new Socket({ fd: 0, writable: false }), BytesMax.state, "Python's requests"))
  parentPort?.postMessage(JSON.parse(line), []);
parentPort?.postMessage(null, []);
setTimeout(() => process.kill(process.pid, "SIGKILL"), GRACE_MS);
