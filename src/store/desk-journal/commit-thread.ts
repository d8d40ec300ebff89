import { parentPort, workerData } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import { assert } from "../../core/assert.ts";
import { errorMessage } from "../../core/errors.ts";
import { JournalCommits } from "./journal-commits.ts";
import type { CommitThreadData, JournalWork, Lead } from "./journal-commits.ts";

export type ToCommitThread = JournalWork | ({ readonly kind: "lead" } & Lead) | { readonly kind: "close" };

export type FromCommitThread =
  | { readonly kind: "ready" }
  | { readonly kind: "durable"; readonly number: number; readonly requestedMs: number }
  /** Another process is the leader now. */
  | { readonly kind: "fenced" }
  /** Nothing can be written; what waits is tried again and again. */
  | { readonly kind: "failed"; readonly message: string };

/** After a failure the disk is given this long before the next try. */
const RETRY_MS = 200;

/** The thread that writes a desk's journal: what arrives while it waits for the disk is committed together next. */
function run(port: MessagePort, data: CommitThreadData): void {
  const report = (message: FromCommitThread): void => port.postMessage(message);
  let commits: JournalCommits | undefined;
  let isPlanned = false;

  const commit = (): void => {
    isPlanned = false;
    try {
      const done = commits?.commit();
      if (done === undefined) return;
      if (done === "fenced") {
        report({ kind: "fenced" });
        end();
        return;
      }
      report({ kind: "durable", ...done });
    } catch (error) {
      report({ kind: "failed", message: errorMessage(error) });
      isPlanned = true;
      setTimeout(commit, RETRY_MS).unref();
    }
  };
  const end = (): void => {
    commits?.close();
    commits = undefined;
    port.close();
  };

  report({ kind: "ready" });
  port.on("message", (message: ToCommitThread) => {
    if (message.kind === "lead") commits = new JournalCommits(data, message);
    else if (message.kind === "close") {
      commit();
      end();
    } else {
      commits?.add(message);
      if (isPlanned) return;
      isPlanned = true;
      setImmediate(commit);
    }
  });
}

assert(parentPort !== null, "this file runs as a thread");
run(parentPort, workerData as CommitThreadData);
