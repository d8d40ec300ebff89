// Reads a notebook's requests. As a thread, it also notices the end of Python while the engine computes.
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { parentPort } from "node:worker_threads";

export interface Command {
  readonly args: readonly string[];
  /** Python's working directory. */
  readonly folder: string;
}

/** A line of stdin: the next command, or a line for the one that is running. */
export type Request = Command | { readonly input: string };

/** An idle engine ends by itself within this time. */
const GRACE_MS = 500;

// An error also closes the pipe.
const pipe = new Socket({ fd: 0, writable: false }).on("error", () => undefined);
createInterface(pipe)
  .on("line", (line) => parentPort?.postMessage(JSON.parse(line), []))
  .on("error", () => undefined);
pipe.on("close", () => {
  parentPort?.postMessage(null, []);
  setTimeout(() => process.kill(process.pid, "SIGKILL"), GRACE_MS);
});
