import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { errorMessage, ExitCode, UserError } from "../../core/errors.ts";
import { boundedFile } from "../../store/bounded-read.ts";
import { syncName } from "../../store/durable-name.ts";

/** What `stat` counts a file's room in, whatever the disk's own blocks are. */
const STAT_BLOCK_BYTES = 512;
const TEXT_BYTES_MAX = 16 * 1024 * 1024;

/** A desk's files, for its next epoch and for the watcher or operator if it fails. */
export class DeskFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** Makes the folder where there is none. @throws {UserError} when it cannot be made */
  create(): void {
    try {
      // With a relative path below a deleted working directory, Node retries for ever, and a watcher would never cancel.
      mkdirSync(resolve(this.path), { recursive: true, mode: 0o700 });
    } catch (error) {
      throw new UserError(`the desk's folder cannot be made: ${errorMessage(error)}`);
    }
  }

  /** What the desk has written down, and a standby or a watcher follows. */
  get journal(): string {
    return this.file("journal.db");
  }

  /** Where its results are kept, unless `--results` names another folder. */
  get results(): string {
    return this.file("results");
  }

  file(name: string): string {
    return join(this.path, name);
  }
}

/** A file's text, or undefined where there is none. @throws {UserError} where it is there and cannot be read */
export function readText(path: string): string | undefined {
  try {
    const stats = statSync(path);
    // Reading a pipe or a device may never end.
    if (!stats.isFile()) throw new Error("expected a regular file");
    if (stats.size > TEXT_BYTES_MAX) throw new Error(`expected at most ${TEXT_BYTES_MAX} bytes, found ${stats.size}`);
    return boundedFile(path, TEXT_BYTES_MAX).toString();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    throw new UserError(`${path} cannot be read: ${message}`, { exitCode: ExitCode.failed });
  }
}

/**
 * Writes a file so that it holds the old text or the new one at all times, after a power cut too. A full disk has
 * no room for both: there the new text goes over the old one, where it fits in.
 * @throws {UserError} where the disk does not take it
 */
export function replaceFile(path: string, text: string): void {
  const next = `${path}.${process.pid}.new`;
  try {
    writeBeside(path, next, text);
  } catch (error) {
    if (existsSync(next)) rmSync(next, { recursive: true });
    const { code, message } = error as NodeJS.ErrnoException;
    if ((code === "ENOSPC" || code === "EDQUOT") && overwrites(path, text)) return;
    throw new UserError(`${path} cannot be written: ${message}`, { exitCode: ExitCode.failed });
  }
}

function writeBeside(path: string, next: string, text: string): void {
  const file = openSync(next, "w", 0o600);
  try {
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(next, path);
  syncName(path);
}

/** @returns whether the file's own blocks hold the text */
function overwrites(path: string, text: string): boolean {
  let file: number | undefined;
  try {
    file = openSync(path, "r+");
    const { size, blocks } = fstatSync(file);
    const bytes = Buffer.byteLength(text);
    if (bytes > blocks * STAT_BLOCK_BYTES) return false;
    writeFileSync(file, text + " ".repeat(Math.max(0, size - bytes)));
    ftruncateSync(file, bytes);
    fsyncSync(file);
    return true;
  } catch {
    return false;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
