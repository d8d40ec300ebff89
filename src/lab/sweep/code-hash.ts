import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { codeFiles } from "../backtest/backtest-manifest.ts";

/** `src` or `dist`. */
const RUNNING = join(import.meta.dirname, "..", "..");

/** Identifies a file with all that it imports by relative paths. */
export function codeHash(path: string): string {
  return codeFiles(path)
    .map(({ sha256 }) => sha256)
    .join();
}

/** The same for a file of the program. A checkout is the same version whether it runs its sources or their bundle. */
export function ownCodeHash(path: string): string {
  const source = join(RUNNING, "..", "src", relative(RUNNING, path)).replace(/\.js$/, ".ts");
  return codeHash(existsSync(source) ? source : path);
}
