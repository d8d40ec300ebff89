import { DatabaseSync } from "node:sqlite";

import { UserError } from "../core/errors.ts";

const FORMAT = 1;
const BUSY_MS = 5_000;

/** Opens or creates a wallet's SQLite file. Every commit is on disk when it returns. */
export function openDatabase(path: string, tables: string): DatabaseSync {
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(path, { timeout: BUSY_MS });
    const format = Number(database.prepare("PRAGMA user_version").get()?.["user_version"]);
    if (format > FORMAT) throw new Error(`expected format ${FORMAT}, found ${format}`);
    database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
    // On macOS, only these make a sync flush the drive. Other systems ignore them.
    database.exec("PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON");
    if (format === 0) database.exec(`BEGIN IMMEDIATE; ${tables}; PRAGMA user_version = ${FORMAT}; COMMIT`);
    return database;
  } catch (error) {
    database?.close();
    throw new UserError(`${path} cannot be used: ${(error as Error).message}`);
  }
}

export function atomically<T>(database: DatabaseSync, change: () => T): T {
  database.exec("BEGIN IMMEDIATE");
  try {
    const result = change();
    database.exec("COMMIT");
    return result;
  } finally {
    if (database.isTransaction) database.exec("ROLLBACK");
  }
}
