import { closeSync, openSync, readdirSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { errorMessage } from "../../core/errors.ts";
import { boundedFile } from "../bounded-read.ts";
import { lastStartingWith } from "./journal-database.ts";
import type { StoredEntry } from "./journal-follower.ts";
import { bootId } from "./process-identity.ts";

/** So much room is taken at once, so that a disk which fills up later still takes the usual writes. */
const RESERVED_BYTES = 65_536;
/** Above the largest state that a strategy may save, many times over. */
const TAIL_BYTES_MAX = 64 * 1024 * 1024;
/** JSON has no raw tab, and the entry's number stands at both ends. So a line that was cut short or partly overwritten does not count. */
const LINE = /^(\d+)\t([^\t]+)\t([^\t]+)\t\1$/;

/**
 * The entries that a journal's thread has not synced yet, in a plain file that is never synced. Such a file outlasts its
 * process but not its machine, so it counts only in the boot that its first line names.
 */
export class JournalTail {
  readonly #path: string;
  readonly #onFailed: (message: string) => void;
  readonly #head = headLine();
  /** Undefined once it has failed. */
  #file: number | undefined;
  #unwritten: (StoredEntry & { readonly number: number })[] = [];
  #offset = this.#head.length;
  #lastWritten = 0;
  /** The last entry that it should have taken and has not, until the journal has synced it; then 0. */
  #lastMissing = 0;

  /** Each term has a file of its own, so a leader that was only paused cannot spoil its successor's. */
  constructor(journal: string, term: number, onFailed: (message: string) => void) {
    this.#path = tailPath(journal, term);
    this.#onFailed = onFailed;
    try {
      writeFileSync(this.#path, this.#head.padEnd(RESERVED_BYTES, "\n"), { mode: 0o600 });
      this.#file = openSync(this.#path, "r+");
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Whether all that `write` was called for is in the file, or synced in the journal. */
  get isComplete(): boolean {
    return this.#lastMissing === 0;
  }

  /** Notes an entry for the next `write`. */
  add(number: number, atNs: number, body: string): void {
    this.#unwritten.push({ number, atNs, body });
  }

  /** Writes what was noted and is not synced yet, in one call. */
  write(): void {
    const unwritten = this.#unwritten;
    if (unwritten.length === 0) return;
    this.#unwritten = [];
    let text = "";
    for (const { number, atNs, body } of unwritten) text += `${number}\t${atNs}\t${body}\t${number}\n`;
    const last = unwritten[unwritten.length - 1].number;
    if (this.#append(text)) this.#lastWritten = last;
    else this.#lastMissing = last;
  }

  /** The journal has synced all entries up to this one. Once it has the whole tail, the file is used from its start again. */
  onDurable(entry: number): void {
    this.#unwritten = this.#unwritten.filter(({ number }) => number > entry);
    if (entry >= this.#lastWritten) this.#offset = this.#head.length;
    if (entry >= this.#lastMissing) this.#lastMissing = 0;
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }

  #append(text: string): boolean {
    if (this.#file === undefined) return false;
    const bytes = Buffer.byteLength(text);
    try {
      if (this.#offset + bytes > TAIL_BYTES_MAX) throw new Error(`it has reached ${TAIL_BYTES_MAX} bytes`);
      if (writeSync(this.#file, text, this.#offset) < bytes) throw new Error("the disk has no room");
    } catch (error) {
      this.#fail(error);
      return false;
    }
    this.#offset += bytes;
    return true;
  }

  #fail(error: unknown): void {
    this.close();
    this.#onFailed(`${this.#path} cannot be written: ${errorMessage(error)}`);
  }
}

/** Whether this system names its boots. Without that no tail could be trusted. */
export function canKeepTail(): boolean {
  return bootId() !== "";
}

/** What follows a journal's last entry. */
export interface Tail {
  /** That entry's number and time. */
  readonly after: number;
  readonly afterNs: number;
  readonly entries: readonly StoredEntry[];
  /** If not, as after a power cut, orders may have left that neither the journal nor its tail has. */
  readonly isWhole: boolean;
}

/** @returns undefined if the journal's last leader has sent nothing ahead of the disk, or has ended in good order */
export function tailOf(journal: string, database: DatabaseSync): Tail | undefined {
  const last = lastStartingWith(database, '{"kind":"ahead');
  const { epoch } = JSON.parse(last ?? "{}") as { readonly epoch?: number };
  if (epoch === undefined) return undefined;
  // First the file: a leader that still runs overwrites only what its journal has by then.
  const lines = linesIn(tailPath(journal, epoch));
  const head = database.prepare("SELECT number AS after, at_ns AS afterNs FROM entries ORDER BY number DESC LIMIT 1");
  const { after = -1, afterNs = 0 } = (head.get() ?? {}) as Partial<Tail>;
  const entries: StoredEntry[] = [];
  for (let entry = lines?.get(after + 1); entry !== undefined; entry = lines?.get(after + entries.length + 1))
    entries.push(entry);
  const isWhole =
    after >= 0 && lines !== undefined && [...lines.keys()].every((number) => number <= after + entries.length);
  return { after, afterNs, entries: isWhole ? entries : [], isWhole };
}

/** Removes the tails of all terms below this one. Call it only when the journal on the disk needs them no more. */
export function removeTails(journal: string, belowTerm: number): void {
  const prefix = basename(tailPath(journal, ""));
  try {
    for (const name of readdirSync(dirname(journal)))
      if (name.startsWith(prefix) && Number(name.slice(prefix.length)) < belowTerm)
        rmSync(join(dirname(journal), name));
  } catch {
    // A tail that stays is never read again.
  }
}

/** By number. @returns undefined unless the file was written in this boot */
function linesIn(path: string): ReadonlyMap<number, StoredEntry> | undefined {
  let text: string;
  try {
    text = boundedFile(path, TAIL_BYTES_MAX).toString();
  } catch {
    return undefined;
  }
  if (!canKeepTail() || !text.startsWith(headLine())) return undefined;
  const lines = new Map<number, StoredEntry>();
  // What follows the last line break may have been cut short.
  for (const line of text.split("\n").slice(0, -1)) {
    const parts = LINE.exec(line);
    if (parts !== null) lines.set(Number(parts[1]), { atNs: Number(parts[2]), body: parts[3] });
  }
  return lines;
}

function tailPath(journal: string, term: number | ""): string {
  return `${journal}.tail-${term}`;
}

function headLine(): string {
  return `tail 1 of boot ${bootId()}\n`;
}
