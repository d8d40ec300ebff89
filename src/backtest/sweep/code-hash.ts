import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { modulesOf } from "../../runs/inputs/agent-modules.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { codeFiles } from "../backtest-manifest.ts";

const RELATIVE_REQUIRE = /\brequire\s*\(\s*["'](\.{1,2}\/[^"'\n]+)["']/g;
/** `src` or `dist`. */
const RUNNING = join(import.meta.dirname, "..", "..");

/** Identifies a file with all that it imports by relative paths. */
function codeHash(path: string): string {
  return codeFiles(path)
    .map(({ sha256 }) => sha256)
    .join();
}

/** The same for a file of the program. A checkout is the same version whether it runs its sources or their bundle. */
export function ownCodeHash(path: string): string {
  const source = join(RUNNING, "..", "src", relative(RUNNING, path)).replace(/\.js$/, ".ts");
  return codeHash(existsSync(source) ? source : path);
}

/** A module, then all that it imports or requires by relative paths. */
export function codeOf(path: string): string[] {
  const found = new Set(modulesOf(path));
  for (const file of found) {
    for (const [, specifier] of boundedFile(file, BytesMax.text).toString().matchAll(RELATIVE_REQUIRE)) {
      try {
        for (const module of modulesOf(createRequire(file).resolve(specifier))) found.add(module);
      } catch {
        // The call is in a comment, or would fail here as well.
      }
    }
  }
  return [...found];
}
