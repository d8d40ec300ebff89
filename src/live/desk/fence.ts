import { utimesSync, existsSync, statSync } from "node:fs";
import type { DeskFolder } from "./desk-folder.ts";
import { replaceFile } from "./desk-folder.ts";

/** Its time tells of a halt from outside, and its text names the folder's owner. */
export const FENCE_FILE = "fence";

/**
 * A real exchange cannot be told to ignore one process. A halt from outside therefore touches a file, which a desk that
 * wakes up checks before each order. Touching needs no room on the disk.
 */
export function raiseFence(folder: DeskFolder): void {
  try {
    utimesSync(folder.file(FENCE_FILE), new Date(), new Date());
  } catch {
    // A missing file fences the desk just as well.
  }
}

/** @returns a check whether the fence was raised since this call */
export function watchFence(folder: DeskFolder): () => boolean {
  const path = folder.file(FENCE_FILE);
  if (!existsSync(path)) replaceFile(path, "");
  const { mtimeMs, ino } = statSync(path);
  return () => {
    const now = statSync(path, { throwIfNoEntry: false });
    return now?.mtimeMs !== mtimeMs || now.ino !== ino;
  };
}
