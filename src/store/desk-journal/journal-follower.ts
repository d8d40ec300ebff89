import type { DatabaseSync, StatementSync } from "node:sqlite";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { chained, CHAIN_START, readable, sealOf } from "./journal-database.ts";

/** An entry as the journal holds it: the text is the desk's affair. */
export interface StoredEntry {
  readonly atNs: Nanos;
  readonly body: string;
}

/** All that was remembered when so many entries had been written. */
export interface StoredCheckpoint {
  readonly after: number;
  readonly atNs: Nanos;
  /** The entries that stand for it, one a line. */
  readonly body: string;
}

/** Entries are read in pieces, so that a long journal needs no more memory than a short one. */
const ENTRIES_AT_ONCE = 4_096;

type Row = StoredEntry & { readonly number: number; readonly chain: string };
type CheckpointRow = StoredCheckpoint & { readonly chain: string; readonly seal: string };

/** Reads a journal from its last checkpoint on, and what is written later, as often as it is asked. */
export class JournalFollower {
  /** The last entry that was read, and the link to everything up to it. */
  number = 0;
  chain = CHAIN_START;
  readonly #path: string;
  readonly #entries: StatementSync;
  readonly #checkpoint: StatementSync;
  readonly #restatement: StatementSync;

  constructor(path: string, database: DatabaseSync) {
    this.#path = path;
    this.#entries = database.prepare(
      `SELECT number, at_ns AS atNs, body, chain FROM entries WHERE number > ? ORDER BY number LIMIT ${ENTRIES_AT_ONCE}`,
    );
    this.#restatement = database.prepare(
      "SELECT number FROM entries WHERE number > ? AND instr(body, char(10)) ORDER BY number DESC LIMIT 1",
    );
    this.#checkpoint = database.prepare(
      "SELECT after, at_ns AS atNs, body, chain, seal FROM checkpoints ORDER BY after DESC LIMIT 1",
    );
  }

  /** Goes to the last checkpoint or restatement. Call it before `read`. @returns undefined where there is none yet */
  begin(): StoredCheckpoint | undefined {
    const checkpoint = this.#lastCheckpoint();
    const after = this.#guarded(() => this.#restatement.get(this.number))?.["number"];
    if (after !== undefined) for (const entry of this.read()) if (this.number === after) return { ...entry, after };
    return checkpoint;
  }

  #lastCheckpoint(): StoredCheckpoint | undefined {
    const row = this.#guarded(() => this.#checkpoint.get()) as CheckpointRow | undefined;
    if (row === undefined) return undefined;
    if (row.seal !== sealOf(row)) this.#fail(`the checkpoint after entry ${row.after}`);
    this.number = row.after;
    this.chain = row.chain;
    return row;
  }

  /**
   * What has been written since, oldest first.
   * @throws {UserError} where entries are missing or were changed
   */
  *read(): IterableIterator<StoredEntry> {
    for (;;) {
      const rows = this.#guarded(() => this.#entries.all(this.number)) as unknown as readonly Row[];
      for (const { number, atNs, body, chain } of rows) {
        if (number !== this.number + 1) this.#fail(`entry ${this.number + 1}, which is missing`);
        if (chain !== chained(this.chain, number, atNs, body)) this.#fail(`entry ${number}`);
        this.number = number;
        this.chain = chain;
        yield { atNs, body };
      }
      if (rows.length < ENTRIES_AT_ONCE) return;
    }
  }

  #guarded<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      throw readable(this.#path, error);
    }
  }

  #fail(place: string): never {
    throw new UserError(`${this.#path} is damaged at ${place}`);
  }
}
