import type { DatabaseSync } from "node:sqlite";
import { assert } from "../../core/assert.ts";
import { exactJson, parseExactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { Checkpoint, DeskJournal, JournaledEntry } from "../../desk/journal/desk-journal.ts";
import {
  bindToMarket,
  headOf,
  lastOfKind,
  marketOf,
  JOURNAL_PAGES_MAX,
  openJournalDatabase,
} from "../../store/desk-journal/journal-database.ts";
import { JournalFollower } from "../../store/desk-journal/journal-follower.ts";
import { DeskJournalWriter } from "../../store/desk-journal/desk-journal-writer.ts";
import type { Leader } from "../../store/desk-journal/leadership.ts";
import { leaderOf, LeaderWatch, takeLeadership } from "../../store/desk-journal/leadership.ts";
import { isRestatement } from "../../store/desk-journal/journal-format.ts";
import { JournalTail, removeTails, tailOf } from "../../store/desk-journal/journal-tail.ts";
import { Relisted } from "./start-over.ts";

/**
 * After so long without a word from the leader its standby takes over. Of a process that is gone it knows at once: this is
 * for one that hangs, and longer than a garbage collection or a slow disk.
 */
export const LEASE_MS = 2_000;

export interface DeskJournalFileOptions {
  readonly path: string;
  readonly desk: string;
  readonly leaseMs?: number;
  readonly pagesMax?: number;
  /** A term of this very process, whose lead it has held while it started over. */
  readonly heldTerm?: number | undefined;
  /** All entries up to this one are durable; the desk is notified on its own clock. */
  readonly onDurable: (entry: number) => void;
  /** Another process has taken over: this one must send nothing more. */
  readonly onFenced: () => void;
  /** Why nothing can be written; undefined when it can be again, and nothing was lost. */
  readonly onTrouble: (message: string | undefined) => void;
  /** Why the journal's tail cannot be written. From now on, orders must wait for the disk. */
  readonly onTailFailed?: (message: string) => void;
}

/** Ends the grants of a term whose every order is in the journal. */
const WHOLE_END = exactJson({ kind: "aheadEnded", isWhole: true } satisfies DeskEntry);

/** A desk's journal on disk. A process opens it as a follower; only the single leader writes. */
export class DeskJournalFile implements DeskJournal {
  /** What has not been read yet, in a checkpoint or one by one. */
  readonly earlier: Iterable<JournaledEntry> = { [Symbol.iterator]: () => this.#read() };
  onDurable: (entry: number) => void = () => undefined;
  readonly leaseMs: number;
  readonly #options: DeskJournalFileOptions;
  readonly #database: DatabaseSync;
  readonly #watch: LeaderWatch;
  readonly #writer: DeskJournalWriter;
  #follower: JournalFollower | undefined;
  /** 0 until it leads. */
  #term = 0;
  #lastNs: Nanos = 0;
  #restated: JournaledEntry[] | undefined;
  /** The last leader's tail, which this one has appended after that entry, and `earlier` has yet to yield. */
  #recovered: { readonly after: number; readonly entries: JournaledEntry[] } | undefined;
  /** From this term's first grant on. */
  #tail: JournalTail | undefined;
  #hasOldTails = true;

  private constructor(options: DeskJournalFileOptions) {
    const { path, desk, leaseMs = LEASE_MS, pagesMax = JOURNAL_PAGES_MAX } = options;
    this.#options = options;
    this.leaseMs = leaseMs;
    this.#database = openJournalDatabase(path, desk);
    this.#watch = new LeaderWatch(this.#database, leaseMs, nowMs);
    const onDurable = (entry: number): void => this.#onSynced(entry);
    this.#writer = new DeskJournalWriter({ ...options, onDurable, leaseMs, pagesMax, nowMs });
  }

  /** @throws {UserError} where the file is no journal, or another desk's */
  static async open(options: DeskJournalFileOptions): Promise<DeskJournalFile> {
    const journal = new DeskJournalFile(options);
    await journal.#writer.isReady;
    return journal;
  }

  /** The leader at the last call of `isVacant`. */
  get leader(): Leader {
    return this.#watch.leader;
  }

  get opened(): IdentityEntry | undefined {
    const body = lastOfKind(this.#database, "deskOpened");
    return body === undefined ? undefined : (parseExactJson(body) as IdentityEntry);
  }

  /** The market in which the journal was written; empty before the first session. */
  get market(): string {
    return marketOf(this.#database);
  }

  /** Whether no process leads this desk. */
  get isVacant(): boolean {
    return this.#watch.isVacant() || this.#watch.leader.term === this.#options.heldTerm;
  }

  /** Whether this process leads for sure, at this moment. Ask before each order. */
  get isLeader(): boolean {
    return this.#writer.isLeader;
  }

  /** Whether a successor in this boot would find the entry of every order that is about to leave. */
  get holdsOrders(): boolean {
    return this.#tail?.isComplete !== false;
  }

  /** Whether nobody has taken the lead since that term, even if its lease has run out. */
  hasTerm(term: number): boolean {
    return this.#readTerm() === term;
  }

  /** Whether a successor is known. A journal that cannot be read shows none. */
  hasTermAfter(term: number): boolean {
    return !this.isLeader && (this.#readTerm() ?? term) > term;
  }

  #readTerm(): number | undefined {
    try {
      return leaderOf(this.#database).term;
    } catch {
      return undefined;
    }
  }

  /**
   * Takes the lead from the process that had it when `isVacant` was asked last.
   * @returns the term, which is higher than every one before; undefined if another process was faster
   */
  lead(): number | undefined {
    return this.#lead(this.#watch.leader, 0);
  }

  /** Takes the lead in a term that a lease elsewhere has granted. */
  leadAs(term: number): number | undefined {
    return this.#lead(leaderOf(this.#database), term);
  }

  #lead(before: Leader, termMin: number): number | undefined {
    const requestedMs = nowMs();
    const term = takeLeadership(this.#database, before, termMin);
    if (term === undefined) return undefined;
    this.#term = term;
    this.#writer.lead({ term, ...headOf(this.#database) }, requestedMs);
    this.#recoverTail();
    return term;
  }

  /** Without a whole tail the last leader's grants stay in force, and the desk asks the exchanges for its orders. */
  #recoverTail(): void {
    const tail = tailOf(this.#options.path, this.#database);
    if (tail?.isWhole !== true) return;
    const stored = [...tail.entries, { atNs: tail.entries.at(-1)?.atNs ?? tail.afterNs, body: WHOLE_END }];
    for (const { atNs, body } of stored) this.#writer.append(atNs, body);
    this.#recovered = { after: tail.after, entries: stored.map(({ atNs, body }) => entryOf(atNs, body)) };
  }

  #onSynced(entry: number): void {
    // The first commit has all of the last leader's tail. Until now a second crash would have needed the file again.
    if (this.#hasOldTails) removeTails(this.#options.path, this.#term);
    this.#hasOldTails = false;
    this.#tail?.onDurable(entry);
    this.#options.onDurable(entry);
  }

  /** Records which market the desk trades in. @returns whether the journal was of another one, and has begun anew */
  bind(market: string): boolean {
    assert(this.#term > 0, "only the leader writes");
    return bindToMarket(this.#options.path, this.#database, market);
  }

  write(entry: DeskEntry, atNs: Nanos): number {
    const body = exactJson(entry);
    const number = this.#writer.append(atNs, body);
    this.#lastNs = atNs;
    this.#tail?.add(number, atNs, body);
    // No order goes ahead before its grant is synced, so the tail needs only what follows.
    if (entry.kind === "aheadGranted")
      this.#tail ??= new JournalTail(this.#options.path, this.#term, (text) => this.#options.onTailFailed?.(text));
    return number;
  }

  writeAhead(): void {
    this.#tail?.write();
  }

  keep({ atNs, texts }: Checkpoint): void {
    this.#writer.keep({ atNs, body: texts.join("\n") });
  }

  /** Replaces all that the journal holds, in one step. `earlier` yields these entries next. */
  restate(entries: readonly DeskEntry[], atNs: Nanos): void {
    assert(this.#term > 0, "only the leader writes");
    const texts = entries.map((entry) => exactJson(entry));
    this.#writer.append(atNs, texts.join("\n"));
    this.#restated = texts.map((text) => entryOf(atNs, text));
  }

  /** Call it when no more orders can leave. See `DeskJournalWriter.close`. */
  async close(how?: { readonly holdsLead: boolean }): Promise<void> {
    const tail = this.#tail;
    this.#tail = undefined;
    tail?.close();
    if (tail !== undefined) this.#writer.append(this.#lastNs, WHOLE_END);
    await this.#writer.close(how);
    if (tail !== undefined && this.#writer.isSynced) removeTails(this.#options.path, this.#term + 1);
    if (this.#database.isOpen) this.#database.close();
  }

  *#read(): IterableIterator<JournaledEntry> {
    if (this.#restated !== undefined) {
      yield* this.#restated.splice(0);
      return;
    }
    if (this.#follower === undefined) {
      this.#follower = new JournalFollower(this.#options.path, this.#database);
      const checkpoint = this.#follower.begin();
      if (checkpoint !== undefined && checkpoint.body !== "")
        for (const body of checkpoint.body.split("\n")) yield entryOf(checkpoint.atNs, body);
    }
    for (const { atNs, body } of this.#follower.read()) {
      if (this.#follower.number > (this.#recovered?.after ?? Infinity)) break;
      if (isRestatement(body)) throw new Relisted("the leader's instruments have changed");
      yield entryOf(atNs, body);
    }
    yield* this.#recovered?.entries.splice(0) ?? [];
  }
}

function entryOf(atNs: Nanos, body: string): JournaledEntry {
  return { atNs, entry: parseExactJson(body) as DeskEntry };
}

/** It never goes back, whatever happens to the machine's time of day. */
function nowMs(): number {
  return performance.now();
}
