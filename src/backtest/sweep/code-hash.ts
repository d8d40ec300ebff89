import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { modulesOf } from "../../runs/inputs/agent-modules.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";

/** `src` or `dist`. */
const RUNNING = join(import.meta.dirname, "..", "..");

/**
 * Identifies a file of the program with all that it imports by relative paths. A checkout is the same version whether it
 * runs its sources or their bundle.
 */
export function ownCodeHash(path: string): string {
  const source = join(RUNNING, "..", "src", relative(RUNNING, path)).replace(/\.js$/, ".ts");
  return modulesOf(existsSync(source) ? source : path)
    .map((module) => hash("sha256", boundedFile(module, BytesMax.state)))
    .join();
}
