import { setTimeout as sleep } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import type { MessagePort } from "node:worker_threads";
import { assert } from "../../core/assert.ts";
import { errorMessage } from "../../core/errors.ts";
import { JournalCommits } from "./journal-commits.ts";
import type { CommitThreadData, JournalWork, Lead } from "./journal-commits.ts";

export type ToCommitThread =
  | JournalWork
  | ({ readonly kind: "lead"; readonly beatMs: number } & Lead)
  | { readonly kind: "close" }
  /** Like `close`, but it shows signs of life until its process leads anew. */
  | { readonly kind: "holdLead"; readonly beatMs: number };

export type FromCommitThread =
  | { readonly kind: "ready" }
  | { readonly kind: "durable"; readonly number: number; readonly requestedMs: number }
  /** Another process is the leader now. */
  | { readonly kind: "fenced" }
  /** Nothing can be written; what waits is tried again and again. */
  | { readonly kind: "failed"; readonly message: string }
  /** The answer to `holdLead`: it has written what it could. */
  | { readonly kind: "holding" };

/** After a failure the disk is given this long before the next try. */
const RETRY_MS = 200;
/** A desk's start is over when it has sent so many beats itself, two seconds of them. */
const BEATS_OF_START = 8;
/** A start that takes longer than so many beats, ten seconds of them, counts as a hang. */
const STAND_IN_BEATS_MAX = 40;
/** A leader that starts over is waited for so many beats, half a minute of them. */
const HOLDING_BEATS_MAX = 120;

/** The thread that writes a desk's journal: what arrives while it waits for the disk is committed together next. */
function run(port: MessagePort, data: CommitThreadData): void {
  const report = (message: FromCommitThread): void => port.postMessage(message);
  let commits: JournalCommits | undefined;
  let isPlanned = false;
  let deskBeats = 0;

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
  const add = (work: JournalWork): void => {
    commits?.add(work);
    if (isPlanned) return;
    isPlanned = true;
    setImmediate(commit);
  };
  /**
   * A new leader's thread restores the desk and starts its agents without a pause, and a standby must not take that for a
   * hang. These beats grant no lease, so the desk sends no order until it has asked for one itself.
   */
  const beatDuringStart = async (beatMs: number): Promise<void> => {
    for (let beat = 0; beat < STAND_IN_BEATS_MAX; beat++) {
      await sleep(beatMs, undefined, { ref: false });
      if (deskBeats >= BEATS_OF_START) return;
      add({ kind: "beat", requestedMs: -Infinity });
    }
  };
  const holdLead = async (beatMs: number): Promise<void> => {
    commit();
    report({ kind: "holding" });
    for (let beat = 0; beat < HOLDING_BEATS_MAX; beat++) {
      await sleep(beatMs);
      if (commits === undefined) return;
      add({ kind: "beat", requestedMs: -Infinity });
    }
    end();
  };

  report({ kind: "ready" });
  port.on("message", (message: ToCommitThread) => {
    if (message.kind === "lead") {
      commits = new JournalCommits(data, message);
      void beatDuringStart(message.beatMs);
    } else if (message.kind === "holdLead") void holdLead(message.beatMs);
    else if (message.kind === "close") {
      commit();
      end();
    } else {
      if (message.kind === "beat") deskBeats++;
      add(message);
    }
  });
}

assert(parentPort !== null, "this file runs as a thread");
run(parentPort, workerData as CommitThreadData);
