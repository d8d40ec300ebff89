// Node cannot wait for a process with a time limit, so this thread looks after those of a thread that waits.
import { parentPort } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import { PythonProcess } from "./python-process.ts";
import type { PythonCommand } from "./python-process.ts";

export interface ThreadJob {
  readonly command: PythonCommand;
  /** Takes requests. Replies come back as text, and printed lines in lists. */
  readonly port: MessagePort;
  /** Counts the replies. */
  readonly bell: Int32Array;
}

parentPort?.on("message", ({ command, port, bell }: ThreadJob) => {
  const python = new PythonProcess(command, {
    onPrint: (line) => port.postMessage([line], []),
    onReply: (line) => {
      port.postMessage(line, []);
      Atomics.add(bell, 0, 1);
      Atomics.notify(bell, 0);
    },
  });
  port.on("message", (line: string) => python.send(line)).on("close", () => python.close());
});
