import { assert } from "../../core/assert.ts";
import { parseExactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { Checkpoint, DeskJournal, JournaledEntry } from "../../desk/journal/desk-journal.ts";

/** The desk's process is gone, in the middle of whatever it did. */
export class Crash extends Error {}

/**
 * A journal on a disk that takes its time. A crash takes away what was not synced yet, or a part of it, and can be had
 * right after any write.
 */
export class SimulatedJournal {
  /** Everything that was ever written and not lost. */
  readonly entries: JournaledEntry[] = [];
  /** Up to where all is safe. */
  durable = 0;
  writes = 0;
  readonly #sync: (done: () => void) => void;
  /** The writes after which the process dies. */
  readonly #crashesAfter: readonly number[];
  /** Checkpoints, each with the number of entries that it stands for. */
  readonly #checkpoints: { readonly after: number; readonly checkpoint: Checkpoint }[] = [];

  /** @param sync calls back when the disk has everything that was written until now */
  constructor(sync: (done: () => void) => void, crashesAfter: readonly number[]) {
    this.#sync = sync;
    this.#crashesAfter = crashesAfter;
  }

  /** For one epoch of a desk, or for a standby, which reads on as often as it looks at `earlier`. */
  open(): DeskJournal {
    let read = 0;
    const journal: DeskJournal = {
      opened: this.entries.findLast(({ entry }) => entry.kind === "deskOpened")?.entry as IdentityEntry | undefined,
      earlier: { [Symbol.iterator]: () => this.#readFrom(read, (end) => (read = end)) },
      onDurable: () => undefined,
      write: (entry, atNs) => this.#write(journal, entry, atNs),
      keep: (checkpoint) => this.#checkpoints.push({ after: this.entries.length, checkpoint }),
    };
    return journal;
  }

  /** Simulates a crash. @param luck the share of unsynced entries that survive, from 0 to 1 */
  lose(luck: number): void {
    const unsynced = this.entries.length - this.durable;
    this.entries.length = this.durable + Math.round(luck * unsynced);
    this.durable = this.entries.length;
    while ((this.#checkpoints.at(-1)?.after ?? 0) > this.durable) this.#checkpoints.pop();
  }

  #write(journal: DeskJournal, entry: DeskEntry, atNs: Nanos): number {
    const written = this.entries.push({ entry, atNs });
    this.#sync(() => {
      this.durable = Math.max(this.durable, written);
      journal.onDurable(this.durable);
    });
    this.writes++;
    if (this.#crashesAfter.includes(this.writes)) throw new Crash("the process was killed");
    return written;
  }

  *#readFrom(from: number, onRead: (end: number) => void): IterableIterator<JournaledEntry> {
    const end = this.durable;
    // A checkpoint is not available until its entries are durable.
    const last = from === 0 ? this.#checkpoints.findLast(({ after }) => after <= end) : undefined;
    for (const text of last?.checkpoint.texts ?? [])
      yield { entry: parseExactJson(text) as DeskEntry, atNs: last?.checkpoint.atNs ?? 0 };
    yield* this.entries.slice(last?.after ?? from, end);
    assert(end === this.durable, "nothing is written during a read");
    onRead(end);
  }
}
