// What a session began with. It is kept apart from the tape, which may be deleted to make room.
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { exactJson, parseExactJson } from "../../core/exact-json.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import type { TapeHeader } from "./session-tape.ts";

const START_FORMAT = 1;

/** The code, settings and instruments of a desk from one start to the next. */
export type SessionStart = Pick<TapeHeader, "code" | "files" | "isPaper" | "scenario" | "startNs" | "versions">;

export function writeStart(folder: string, epoch: number, start: SessionStart): void {
  const path = pathOf(folder, epoch);
  mkdirSync(dirname(path), { recursive: true });
  writeAtomically(path, `${exactJson({ format: START_FORMAT, ...start })}\n`, { mode: 0o600 });
}

/** @returns undefined if the file is missing, as for a session of an earlier release, or cannot be read */
export function findStart(folder: string, epoch: number): SessionStart | undefined {
  try {
    const text = boundedFile(pathOf(folder, epoch), BytesMax.state).toString();
    const start = parseExactJson(text) as SessionStart & { readonly format: number };
    return start.format === START_FORMAT ? start : undefined;
  } catch {
    return undefined;
  }
}

function pathOf(folder: string, epoch: number): string {
  return join(folder, "starts", `${epoch}.json`);
}
