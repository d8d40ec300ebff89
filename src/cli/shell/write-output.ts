import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../../agents/guard/isolation.ts";
import { UserError } from "../../core/errors.ts";
import { writeAtomically } from "../../store/write-atomically.ts";

/** Writes a file of `--out`. A program that starts meanwhile reads the old file or the new one, never a part. */
export function writeOutput(path: string, content: string | Uint8Array): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeAtomically(path, content);
  } catch (error) {
    throw new UserError(`--out: ${path} cannot be written: ${messageOf(error)}`);
  }
}
