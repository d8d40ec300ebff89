import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { FromCommitThread, ToCommitThread } from "./commit-thread.ts";
import type { CommitThreadData, Lead } from "./journal-commits.ts";
import type { StoredCheckpoint, StoredEntry } from "./journal-follower.ts";

/** Entries that may wait for the disk. A desk that is halted when its disk fails writes far fewer. */
export const ENTRIES_WAITING_MAX = 1_000_000;
const BEATS_A_LEASE = 8;
/** A disk that is unresponsive for this long counts as failed. A standby takes over before. */
const HUNG_LEASES = 2;

export interface JournalWriterOptions extends CommitThreadData {
  readonly leaseMs: number;
  /** A clock that never goes back. */
  readonly nowMs: () => number;
  /** Everything up to that entry is on the disk. */
  readonly onDurable: (number: number) => void;
  /** Another process has taken over: this one must send nothing more. */
  readonly onFenced: () => void;
  /** Why nothing can be written; undefined when it can be again, and nothing was lost. */
  readonly onTrouble: (message: string | undefined) => void;
}

/**
 * Writes a desk's journal in a thread of its own, so that the desk never waits for the disk. What is written in one turn
 * of the event loop is handed over together.
 */
export class DeskJournalWriter {
  readonly #options: JournalWriterOptions;
  readonly #worker: Worker;
  readonly #hasEnded: Promise<unknown>;
  /** Settles when the thread can write at once. */
  readonly isReady: Promise<void>;
  #onReady: () => void = () => undefined;
  #onHolding: () => void = () => undefined;
  #closed: Promise<unknown> | undefined;
  #beats: NodeJS.Timeout | undefined;
  #entries: StoredEntry[] = [];
  #written = 0;
  #durable = 0;
  /** When the last thing was asked for that the journal has granted: the lease counts from there. */
  #grantedMs = -Infinity;
  /** Time of the thread's last message, discounting pauses of this process. */
  #receivedMs = 0;
  #beatMs = 0;
  #trouble: string | undefined;

  /** Starts the thread; nothing is written before `lead`. */
  constructor(options: JournalWriterOptions) {
    this.#options = options;
    // The published package has .js where a checkout has .ts.
    const file = new URL(`./commit-thread${extname(import.meta.url)}`, import.meta.url);
    const { path, pagesMax } = options;
    this.#worker = new Worker(file, { workerData: { path, pagesMax } satisfies CommitThreadData });
    this.isReady = new Promise((resolve) => (this.#onReady = resolve));
    this.#hasEnded = new Promise((resolve) => this.#worker.once("exit", resolve));
    this.#worker.on("message", (message: FromCommitThread) => this.#onMessage(message));
    this.#worker.on("error", (error) => this.#notify(String(error)));
  }

  /** @param requestedMs when the leadership was asked for */
  lead(lead: Lead, requestedMs: number): void {
    assert(this.#beats === undefined, "a process leads once");
    const { nowMs, leaseMs } = this.#options;
    this.#written = lead.number;
    this.#durable = lead.number;
    this.#grantedMs = requestedMs;
    this.#post({ kind: "lead", beatMs: leaseMs / BEATS_A_LEASE, ...lead });
    this.#receivedMs = nowMs();
    this.#beatMs = this.#receivedMs;
    this.#beats = setInterval(() => this.#beat(), leaseMs / BEATS_A_LEASE);
  }

  /**
   * Whether the lease is still valid. A suspended process learns of its loss here, before any message
   * arrives: check before each order.
   */
  get isLeader(): boolean {
    return this.#options.nowMs() - this.#grantedMs < this.#options.leaseMs;
  }

  /** Whether the disk has all that was appended. */
  get isSynced(): boolean {
    return this.#durable === this.#written;
  }

  /** @returns the entry's number */
  append(atNs: Nanos, body: string): number {
    assert(this.#written - this.#durable < ENTRIES_WAITING_MAX, "a desk whose disk fails halts");
    if (this.#entries.length === 0) queueMicrotask(() => this.#flush());
    this.#entries.push({ atNs, body });
    return ++this.#written;
  }

  /** Keeps a checkpoint of all that was written so far. */
  keep(checkpoint: Omit<StoredCheckpoint, "after">): void {
    this.#flush();
    const after = this.#written;
    this.#post({ kind: "checkpoint", checkpoint: { ...checkpoint, after }, requestedMs: this.#options.nowMs() });
  }

  /**
   * Ends the thread when it has written what it can.
   * @param holdsLead whether standbys are to wait, because this process is about to lead again
   */
  async close({ holdsLead = false } = {}): Promise<void> {
    this.#closed ??= this.#close(holdsLead);
    await this.#closed;
  }

  async #close(holdsLead: boolean): Promise<void> {
    this.#flush();
    this.#stop();
    const isHolding = new Promise<void>((resolve) => (this.#onHolding = resolve));
    this.#post(holdsLead ? { kind: "holdLead", beatMs: this.#options.leaseMs / BEATS_A_LEASE } : { kind: "close" });
    await Promise.race([this.#hasEnded, isHolding]);
    this.#worker.unref();
  }

  #beat(): void {
    const requestedMs = this.#options.nowMs();
    const { leaseMs } = this.#options;
    // A process that was suspended may have been replaced meanwhile, and must learn that first.
    if (requestedMs - this.#beatMs > leaseMs / 2) this.#receivedMs = requestedMs;
    this.#beatMs = requestedMs;
    this.#post({ kind: "beat", requestedMs });
    const silentMs = requestedMs - this.#receivedMs;
    if (silentMs > HUNG_LEASES * leaseMs)
      this.#notify(`the disk has not answered for ${(silentMs / 1000).toFixed(1)} s`);
  }

  /** Reports only the start and the end of a fault. */
  #notify(trouble: string | undefined): void {
    if ((trouble === undefined) === (this.#trouble === undefined)) return;
    this.#trouble = trouble;
    this.#options.onTrouble(trouble);
  }

  #flush(): void {
    if (this.#entries.length === 0) return;
    this.#post({ kind: "entries", entries: this.#entries, requestedMs: this.#options.nowMs() });
    this.#entries = [];
  }

  #stop(): void {
    clearInterval(this.#beats);
    this.#beats = undefined;
    this.#grantedMs = -Infinity;
  }

  #post(message: ToCommitThread): void {
    this.#worker.postMessage(message);
  }

  #onMessage(message: FromCommitThread): void {
    this.#receivedMs = this.#options.nowMs();
    switch (message.kind) {
      case "ready":
        this.#onReady();
        break;
      case "holding":
        this.#onHolding();
        break;
      case "durable":
        this.#notify(undefined);
        // A late reply must not restore the lease of a closed writer.
        if (this.#beats !== undefined) this.#grantedMs = Math.max(this.#grantedMs, message.requestedMs);
        if (message.number === this.#durable) return;
        this.#durable = message.number;
        this.#options.onDurable(message.number);
        break;
      case "fenced":
        this.#stop();
        this.#options.onFenced();
        break;
      case "failed":
        this.#notify(message.message);
    }
  }
}
