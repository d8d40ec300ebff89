// The files by which a run's folder is known.
import { existsSync, globSync, realpathSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { z } from "zod";
import { errorText, UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import type { KindName } from "./kind-name.ts";

export const KIND_FILE = "kind.json";
/** What a backtest on bars keeps in place of a journal. */
export const BACKTEST_FILE = "backtest.json";
/** In a paper desk's folder: the path of the run that holds its results. */
export const PAPER_RUN_FILE = "paper-run.txt";

/** Notes a folder's kind, so that it is known even if the run never writes a result. */
export function stateKind(folder: string, kind: KindName): void {
  writeAtomically(join(folder, KIND_FILE), `${JSON.stringify({ kind })}\n`);
}

/** Undefined if the folder states none, or its note is damaged. */
export function statedKind(folder: string): string | undefined {
  try {
    return readRunJson(folder, KIND_FILE, z.object({ kind: z.string() })).kind;
  } catch {
    return undefined;
  }
}

export function hasFile(folder: string, file: string): boolean {
  return existsSync(join(folder, file));
}

export function isBacktest(folder: string): boolean {
  return existsSync(join(folder, BACKTEST_FILE));
}

/** Whether a run has only its desks' results, as that of `paper` at an exchange has. */
export function isPaperAccount(folder: string): boolean {
  return (
    existsSync(join(folder, "desks")) &&
    !existsSync(join(folder, "journal.tsj")) &&
    globSync("*/summary.json", { cwd: join(folder, "desks") }).length > 0
  );
}

/** The runs below a contest's folder; none for any other path. */
export function contestRuns(path: string): readonly string[] {
  return globSync("*/seed-*/journal.tsj", { cwd: path })
    .map((file) => join(path, dirname(file)))
    .sort();
}

/** The summaries of the paper or live desks in a folder, relative to it. */
export function deskSummaries(folder: string): string[] {
  return globSync("{,desks/*/}summary.json", { cwd: realpathSync(folder) }).sort();
}

/** The file in which a desk records its inputs, from one start to the next. */
export function tapeName(epoch: number | "*"): string {
  return `session-${epoch}.ndjson.gz`;
}

/** The tapes of the paper or live desks in a folder, relative to it. */
export function deskTapes(folder: string): string[] {
  return existsSync(folder) ? globSync(`{,desks/*/}${tapeName("*")}`, { cwd: realpathSync(folder) }) : [];
}

/** Whether the folder holds the tapes of paper or live desks. */
export function isSession(folder: string): boolean {
  return deskTapes(folder).length > 0;
}

/** Where a desk keeps its results, if its folder tells. */
export function resultsOfDesk(folder: string): string | undefined {
  const place = hasFile(folder, PAPER_RUN_FILE)
    ? boundedFile(regularFile(join(folder, PAPER_RUN_FILE)), BytesMax.note)
        .toString()
        .trim()
    : "results";
  const results = resolve(folder, place);
  return existsSync(results) ? relative(".", results) || "." : undefined;
}

/** @throws {UserError} if the file is missing, damaged or of another format */
export function readRunJson<T>(folder: string, file: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(boundedFile(regularFile(join(folder, file)), BytesMax.state).toString()));
  } catch (error) {
    throw new UserError(
      error instanceof z.ZodError
        ? `${file} is not in a format of tradeswarm`
        : `${file} cannot be read: ${errorText(error)}`,
    );
  }
}

/** Reading a pipe may never end. */
export function regularFile(path: string): string {
  if (statSync(path).isFile()) return path;
  throw new UserError(`${path}: expected a regular file`);
}
