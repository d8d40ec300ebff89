// Node cannot wait for a pipe or a process with a time limit, so this thread looks after those of a thread that waits.
import { closeSync, constants, openSync, writeSync } from "node:fs";
import { parentPort } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import { LOOK_MS, PythonProcess, spawnPython, WAKE_BYTE } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";

export interface ThreadJob {
  readonly command: PythonCommand;
  readonly pipes: PipePaths | undefined;
  /** Takes requests. Replies come back as text, and printed lines in lists. */
  readonly port: MessagePort;
  /** Counts the replies. */
  readonly bell: Int32Array;
}

/** Nobody reads from pipes that are set aside, so the thread need not look after them. */
export type PipeMode = "in use" | "set aside";

/** Named pipes, of which the waiting thread has the other ends. */
export interface PipePaths {
  readonly requests: string;
  readonly replies: string;
  /** 1 while that thread waits for the replies. */
  readonly isReading: Int32Array;
}

parentPort?.on("message", (job: ThreadJob) => (job.pipes === undefined ? relay(job) : startOnPipes(job, job.pipes)));

function relay(job: ThreadJob): void {
  const { command, port } = job;
  const python = new PythonProcess(command, {
    onPrint: (line) => port.postMessage([line], []),
    onReply: (line) => tell(job, line),
  });
  port.on("message", (line: string) => python.send(line)).on("close", () => python.close());
}

/** Tells when the pipes are open, and later why the process has ended. */
function startOnPipes(job: ThreadJob, { requests, replies, isReading }: PipePaths): void {
  const input = openSync(requests, "r");
  const output = openSync(replies, "w");
  const waker = openSync(replies, constants.O_WRONLY | constants.O_NONBLOCK);
  tell(job, "{}");
  const look = (): void => {
    if (Atomics.load(isReading, 0) === 1) wake(waker);
  };
  let timer: NodeJS.Timeout | undefined = setInterval(look, LOOK_MS);
  const setMode = (mode: PipeMode): void => {
    clearInterval(timer);
    timer = mode === "in use" ? setInterval(look, LOOK_MS) : undefined;
  };
  job.port.on("message", setMode);
  spawnPython(job.command, [input, output, output], (failure) => {
    job.port.off("message", setMode);
    clearInterval(timer);
    // The reader gets to the end of the pipe, and then asks why.
    closeSync(waker);
    tell(job, JSON.stringify({ failure }));
  });
  closeSync(input);
  closeSync(output);
}

function wake(waker: number): void {
  try {
    writeSync(waker, Uint8Array.of(WAKE_BYTE));
  } catch {
    // The pipe is full or closed, so nobody waits for it.
  }
}

function tell({ port, bell }: ThreadJob, line: string): void {
  port.postMessage(line, []);
  Atomics.add(bell, 0, 1);
  Atomics.notify(bell, 0);
}
