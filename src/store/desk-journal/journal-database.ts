import { hash, randomUUID } from "node:crypto";
import { existsSync, linkSync, renameSync, rmSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { UserError } from "../../core/errors.ts";
import { renameDurably, syncName } from "../durable-name.ts";
import { JOURNAL_FORMAT, JOURNAL_FORMAT_MIN } from "./journal-format.ts";

/** Stands in the file's head, where `file` and SQLite's own tools show it: "tsdj". */
const APPLICATION_ID = 0x7473646a;
/** How long a connection waits for another one that writes. */
const BUSY_MS = 5_000;
/** A journal that has grown to this has lost its checkpoints: 16 GiB, counted in pages of 4 KiB. */
export const JOURNAL_PAGES_MAX = 4_194_304;
/** A leader rewrites one page four times a second, so new journals have the smallest. Older ones keep their 4 KiB. */
const PAGE_BYTES = 512;
/** What the first entry's chain begins with. */
export const CHAIN_START = "";

const TABLES = `
  CREATE TABLE entries (number INTEGER PRIMARY KEY, at_ns REAL NOT NULL, body TEXT NOT NULL, chain TEXT NOT NULL) STRICT;
  CREATE TABLE checkpoints (
    after INTEGER PRIMARY KEY, at_ns REAL NOT NULL, body TEXT NOT NULL, chain TEXT NOT NULL, seal TEXT NOT NULL
  ) STRICT;
  CREATE TABLE leader (
    one INTEGER PRIMARY KEY CHECK (one = 1), term INTEGER NOT NULL, host TEXT NOT NULL, process INTEGER NOT NULL,
    started TEXT NOT NULL, beat INTEGER NOT NULL
  ) STRICT;
  CREATE TABLE desk (one INTEGER PRIMARY KEY CHECK (one = 1), name TEXT NOT NULL, market TEXT NOT NULL) STRICT;
`;

/**
 * Opens a desk's journal, and makes it where there is none.
 * @throws {UserError} where the file is something else, or another desk's
 */
export function openJournalDatabase(path: string, desk: string): DatabaseSync {
  if (!existsSync(path)) create(path, desk);
  const database = connect(path);
  try {
    // The new leader must be visible to other processes at once, and durable with its first entry.
    database.exec("PRAGMA synchronous = NORMAL");
    checkFormat(path, database);
    const { name } = database.prepare("SELECT name FROM desk").get() as { name: string };
    if (name !== desk) throw new UserError(`${path} is the journal of desk ${name}, not of ${desk}`);
    return database;
  } catch (error) {
    database.close();
    throw readable(path, error);
  }
}

/** Another connection to a journal. */
export function connect(path: string): DatabaseSync {
  let database: DatabaseSync;
  try {
    database = new DatabaseSync(path, { timeout: BUSY_MS });
    // On macOS, only these make a sync flush the drive. Other systems ignore them.
    database.exec("PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON");
  } catch (error) {
    throw readable(path, error);
  }
  return database;
}

/** Waits no longer than this for another connection that writes. @throws {Error} of which `isBusy` holds, where it does */
export function withPatience<Result>(database: DatabaseSync, patienceMs: number, act: () => Result): Result {
  database.exec(`PRAGMA busy_timeout = ${patienceMs}`);
  try {
    return act();
  } finally {
    database.exec(`PRAGMA busy_timeout = ${BUSY_MS}`);
  }
}

/** Whether fsync failed: SQLITE_IOERR_FSYNC or SQLITE_IOERR_DIR_FSYNC. */
export function isSyncFailure(error: unknown): boolean {
  return error instanceof Error && "errcode" in error && (error.errcode === 1034 || error.errcode === 1290);
}

/** Whether SQLite gave up because another connection writes. */
export function isBusy(error: unknown): boolean {
  return error instanceof Error && "errcode" in error && (Number(error.errcode) & 0xff) === 5;
}

/**
 * Records in which market the journal was written. Orders and positions of another one are worth nothing here: where there
 * are any, the journal is put aside under that market's name and begins anew.
 * @returns whether it did
 */
export function bindToMarket(path: string, database: DatabaseSync, market: string): boolean {
  const before = marketOf(database);
  if (before === market) return false;
  if (before === "") database.prepare("UPDATE desk SET market = ?").run(market);
  else beginAnew(path, database, { market, body: "" });
  return before !== "";
}

/** Records the market of a journal that has none yet, atomically. */
export function bindIfNew(database: DatabaseSync, market: string): void {
  database.prepare("UPDATE desk SET market = ? WHERE market = ''").run(market);
}

/** The market in which the journal was written; empty before the first session. */
export function marketOf(database: DatabaseSync): string {
  return (database.prepare("SELECT market FROM desk").get() as { market: string }).market;
}

/** Keeps a copy of the journal, and replaces its content by one checkpoint. */
export function beginAnew(
  path: string,
  database: DatabaseSync,
  { market, body }: { readonly market: string; readonly body: string },
): void {
  try {
    archive(path, database);
    database.exec("BEGIN IMMEDIATE");
    database.prepare("UPDATE desk SET market = ?").run(market);
    // Numbering continues for the sake of followers; no earlier state is needed from here on.
    const { number: after, chain } = headOf(database);
    database.exec("DELETE FROM entries; DELETE FROM checkpoints");
    database
      .prepare("INSERT INTO checkpoints VALUES (?, 0, ?, ?, ?)")
      .run(after, body, chain, sealOf({ after, atNs: 0, body, chain }));
    database.exec("COMMIT");
  } catch (error) {
    if (database.isTransaction) database.exec("ROLLBACK");
    throw readable(path, error);
  }
}

/** Copies a journal to a file that is named after its market, if it has one. */
export function archive(path: string, database: DatabaseSync): void {
  const market = marketOf(database);
  if (market === "") return;
  const partial = `${path}.partial`;
  rmSync(partial, { force: true });
  database.prepare("VACUUM INTO ?").run(partial);
  renameDurably(partial, unusedName(`${path}.${encodeURIComponent(market)}`));
}

function unusedName(path: string): string {
  let name = path;
  for (let copy = 2; existsSync(name); copy++) name = `${path}-${copy}`;
  return name;
}

/** An entry's link to all earlier ones: changing, dropping or swapping entries breaks the chain. */
export function chained(chain: string, number: number, atNs: number, body: string): string {
  return hash("sha256", `${chain} ${number} ${atNs} ${body}`, "base64url");
}

/** Ties a checkpoint to its text and to the entries before it. */
export function sealOf({ after, atNs, body, chain }: SealedCheckpoint): string {
  return chained(chain, after, atNs, body);
}

interface SealedCheckpoint {
  readonly after: number;
  readonly atNs: number;
  readonly body: string;
  readonly chain: string;
}

/** Where a journal ends: its last entry's number, and the chain there. */
export interface JournalHead {
  readonly number: number;
  readonly chain: string;
}

export function headOf(database: DatabaseSync): JournalHead {
  // One after the other: to find the last of both SQLite would sort them all, while nobody leads.
  const entry = database.prepare("SELECT number, chain FROM entries ORDER BY number DESC LIMIT 1").get();
  // Behind the checkpoint with which a journal begins anew there may be no entry yet.
  const last = entry ?? database.prepare("SELECT after AS number, chain FROM checkpoints").get();
  return (last as JournalHead | undefined) ?? { number: 0, chain: CHAIN_START };
}

/** The last entry that begins as an object of that kind does, whether it stands by itself or in the last checkpoint. */
export function lastOfKind(database: DatabaseSync, kind: string): string | undefined {
  return lastStartingWith(database, `{"kind":"${kind}"`);
}

/** The same for any beginning of an entry's text. */
export function lastStartingWith(database: DatabaseSync, head: string): string | undefined {
  const checkpoint = database.prepare("SELECT after, body FROM checkpoints ORDER BY after DESC LIMIT 1").get();
  const { after, body } = (checkpoint as { after: number; body: string } | undefined) ?? { after: 0, body: "" };
  const later = database
    .prepare("SELECT body FROM entries WHERE number > ? AND substr(body, 1, ?) = ? ORDER BY number DESC LIMIT 1")
    .get(after, head.length, head) as { readonly body: string } | undefined;
  return (later?.body ?? body).split("\n").find((line) => line.startsWith(head));
}

/** Turns an SQLite error into a message for the user. */
export function readable(path: string, error: unknown): unknown {
  if (error instanceof UserError || !(error instanceof Error) || !("errcode" in error)) return error;
  const code = Number(error.errcode) & 0xff;
  if (code === 26) return new UserError(`${path} is no journal of a desk`);
  if (code === 11) return new UserError(`${path} is damaged: ${error.message}`);
  return new UserError(`${path} cannot be used: ${error.message}`);
}

/** Creates a journal atomically: a concurrent reader finds all of it or nothing. */
function create(path: string, desk: string): void {
  const aside = `${path}.${randomUUID()}.new`;
  try {
    const database = new DatabaseSync(aside);
    database.exec(`PRAGMA page_size = ${PAGE_BYTES}`);
    // Write-ahead: readers and the writer never wait for each other. The mode stays with the file.
    database.exec("PRAGMA journal_mode = WAL");
    database.exec(TABLES);
    database.prepare("INSERT INTO desk VALUES (1, ?, '')").run(desk);
    database.exec("INSERT INTO leader VALUES (1, 0, '', 0, '', 0)");
    database.exec(`PRAGMA application_id = ${APPLICATION_ID}`);
    database.exec(`PRAGMA user_version = ${JOURNAL_FORMAT_MIN}`);
    database.close();
    removeOrphanedLog(path);
    linkSync(aside, path);
    syncName(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // A standby that was started together with the leader may have been faster.
    if (code !== "EEXIST") throw new UserError(`${path} cannot be made: ${message}`);
  } finally {
    rmSync(aside, { force: true });
  }
}

/** SQLite would replay the write-ahead log of a deleted journal into a new one of the same name. */
function removeOrphanedLog(path: string): void {
  const [log, index] = [`${path}-wal`, `${path}-shm`];
  // In this order: a log that was there before the journal is not that journal's.
  const isOrphaned = (file: string): boolean => existsSync(file) && !existsSync(path);
  if (!isOrphaned(index) && !isOrphaned(log)) return;
  // A leader and its standby may start together. The system releases this lock if its holder dies.
  const lock = connect(`${path}.lock`);
  try {
    lock.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    if (isOrphaned(index)) rmSync(index);
    // The journal may only have been moved, and the log holds its last entries.
    if (isOrphaned(log)) renameSync(log, `${log}.orphaned`);
  } finally {
    lock.close();
    rmSync(`${path}.lock`, { force: true });
  }
}

export function formatOf(database: DatabaseSync): number {
  return Number(database.prepare("PRAGMA user_version").get()?.["user_version"]);
}

/** Marks a journal as this version's, so that earlier releases refuse it. Only its leader may. @throws {Error} if the disk fails */
export function raiseFormat(path: string): void {
  using database = connect(path);
  database.exec(`PRAGMA synchronous = FULL; PRAGMA user_version = ${JOURNAL_FORMAT}`);
}

/** @throws {UserError} unless it is a desk's journal that this version can read */
export function checkFormat(path: string, database: DatabaseSync): void {
  const { id } = database.prepare("SELECT application_id AS id FROM pragma_application_id").get() as { id: number };
  const format = formatOf(database);
  if (id !== APPLICATION_ID) throw new UserError(`${path} is a database, but no journal of a desk`);
  if (format < JOURNAL_FORMAT_MIN || format > JOURNAL_FORMAT)
    throw new UserError(
      `${path} has format ${format}; this version reads formats ${JOURNAL_FORMAT_MIN} to ${JOURNAL_FORMAT}`,
    );
}
