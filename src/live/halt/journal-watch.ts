import { statSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { UserError } from "../../core/errors.ts";
import { connect } from "../../store/desk-journal/journal-database.ts";
import { JournalFollower } from "../../store/desk-journal/journal-follower.ts";

/** Entries of a journal are checked so often. */
const LOOK_MS = 1_000;

/**
 * Follows a desk's journal from another process. What a desk does follows from it, so a journal that is gone, or that
 * was modified, is a reason to stop the desk. The fault is reported once.
 */
export class JournalWatch {
  readonly #path: string;
  /** By what the system knows the file that was found first. */
  #file: number | undefined;
  #database: DatabaseSync | undefined;
  #follower: JournalFollower | undefined;
  #lookedMs = -Infinity;
  #hasTripped = false;

  constructor(path: string) {
    this.#path = path;
  }

  /** @returns why the desk must be stopped */
  look(nowMs: number): string | undefined {
    if (this.#hasTripped || nowMs - this.#lookedMs < LOOK_MS) return undefined;
    this.#lookedMs = nowMs;
    const problem = this.#problem();
    this.#hasTripped = problem !== undefined;
    return problem;
  }

  close(): void {
    this.#database?.close();
    this.#database = undefined;
  }

  #problem(): string | undefined {
    const file = statSync(this.#path, { throwIfNoEntry: false })?.ino;
    this.#file ??= file;
    if (file !== this.#file) return `its journal ${this.#path} is gone, or another file stands in its place`;
    // A desk that is on its way has none yet.
    if (file === undefined) return undefined;
    try {
      this.#database ??= connect(this.#path);
      this.#read(this.#database);
      return undefined;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return error.message;
    }
  }

  #read(database: DatabaseSync): void {
    try {
      this.#follower ??= this.#begin(database);
      readThrough(this.#follower);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      // What comes next may have been cleared behind a checkpoint: from there on it must be whole.
      this.#follower = this.#begin(database);
      readThrough(this.#follower);
    }
  }

  #begin(database: DatabaseSync): JournalFollower {
    const follower = new JournalFollower(this.#path, database);
    follower.begin();
    return follower;
  }
}

/** Reading checks the chain of entries; the desk interprets their content. */
function readThrough(follower: JournalFollower): void {
  for (const entry of follower.read()) void entry;
}
