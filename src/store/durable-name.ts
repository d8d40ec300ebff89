import { closeSync, fsyncSync, openSync, renameSync } from "node:fs";
import { dirname } from "node:path";

/** Windows and some network file systems cannot sync a folder, and nobody can sync one that is not readable. */
const UNSUPPORTED: ReadonlySet<string | undefined> = new Set(["EINVAL", "EISDIR", "ENOTSUP", "EPERM", "EACCES"]);

/** Renames a finished file so that after a power cut `to` is either the old file or the whole new one. */
export function renameDurably(from: string, to: string): void {
  sync(from, "r+");
  renameSync(from, to);
  syncName(to);
}

/** Makes a new name durable. It is part of the folder, so syncing the file is not enough; see fsync(2). */
export function syncName(path: string): void {
  try {
    sync(dirname(path), "r");
  } catch (error) {
    if (!UNSUPPORTED.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

function sync(path: string, flags: string): void {
  const file = openSync(path, flags);
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
