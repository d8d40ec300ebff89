import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const INSTALLER = fileURLToPath(new URL("../../../bin/set-up/install-main.js", import.meta.url));

/** Packages that npm puts into a folder. */
export interface Install {
  readonly folder: string;
  /** npm's arguments, separated by spaces. */
  readonly npmWords: string;
  /** The files that a whole install has, relative to the folder's `node_modules`. */
  readonly files: readonly string[];
}

/** Whether another process is installing into a folder, or was killed while it did. */
export function isUnderWay(folder: string): boolean {
  return existsSync(join(folder, ".setting-up"));
}

export function isWhole(install: Install): boolean {
  return !isUnderWay(install.folder) && pathsOf(install).every((path) => existsSync(path));
}

/** Waits for other processes that install there, and then installs unless they have. @returns npm's complaint, if it fails */
export function installInTurn(install: Install): string | undefined {
  const args = [INSTALLER, install.folder, install.npmWords, ...pathsOf(install)];
  const { status, stderr, error } = spawnSync(process.execPath, args, { encoding: "utf8" });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

function pathsOf({ folder, files }: Install): string[] {
  // npm writes its own list last.
  return [".package-lock.json", ...files].map((file) => join(folder, "node_modules", file));
}
