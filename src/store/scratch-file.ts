import { randomUUID } from "node:crypto";
import { closeSync, openSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const openFiles = new FinalizationRegistry<number>((fd) => closeSync(fd));

/**
 * Opens a temporary file without a name, which disappears even if the process is killed.
 * @returns its descriptor, which is closed once `owner` has been collected
 */
export function openScratchFile(owner: object): number {
  const path = join(tmpdir(), `tradeswarm-${randomUUID()}`);
  const fd = openSync(path, "wx+", 0o600);
  openFiles.register(owner, fd);
  unlinkSync(path);
  return fd;
}

/** Opens a file for reading, until the result has been collected. */
export function openWhileUsed(path: string): { readonly path: string; readonly fd: number } {
  const file = { path, fd: openSync(path, "r") };
  openFiles.register(file, file.fd);
  return file;
}
