import type { Nanos } from "../../core/units.ts";
import type { Disk } from "../../kernel/disk.ts";
import { journalChange } from "../../model/desk-control.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { IdentityEntry } from "../model/entries/identity-entry.ts";

/** An entry, and when it was written. */
export interface JournaledEntry {
  readonly atNs: Nanos;
  readonly entry: DeskEntry;
}

/** A desk's durable state at one moment: applying these entries restores it. */
export interface Checkpoint {
  readonly atNs: Nanos;
  /** The entries, each as `exactJson` writes it. */
  readonly texts: readonly string[];
}

/** A desk's write-ahead log. No order leaves the desk before it has been written. */
export interface DeskJournal {
  /** The roster when the desk was last opened; undefined in its first epoch. */
  readonly opened?: IdentityEntry | undefined;
  /** Entries of earlier epochs, oldest first. */
  readonly earlier: Iterable<JournaledEntry>;
  /** Called with an entry's number when everything up to it is durable. */
  onDurable: (entry: number) => void;
  /** Appends an entry and returns at once. @returns its number, from 1 on */
  write(entry: DeskEntry, atNs: Nanos): number;
  /** Makes all entries so far outlast this process, though not its machine, because an order is about to leave ahead of the disk. */
  writeAhead?(): void;
  /** Keeps a checkpoint, and may let go of what was written before it. Left out where nothing piles up. */
  keep?(checkpoint: Checkpoint): void;
}

/**
 * For a desk inside a run, whose own journal holds all inputs: an entry need not be kept, and is durable as soon as the
 * disk takes it.
 */
export class RunDeskJournal implements DeskJournal, Disk {
  readonly earlier: readonly JournaledEntry[] = [];
  onDurable: (entry: number) => void = () => undefined;
  /** Entries that the disk has not accepted. */
  readonly waiting: DeskEntry[] = [];
  #entries = 0;
  #isFailing = false;

  write(entry: DeskEntry): number {
    const number = ++this.#entries;
    if (this.#isFailing) this.waiting.push(entry);
    else this.onDurable(number);
    return number;
  }

  fail(): Int32Array {
    this.#isFailing = true;
    return journalChange("failing");
  }

  recover(): Int32Array {
    this.#isFailing = false;
    this.waiting.length = 0;
    return journalChange(this.#entries);
  }
}
