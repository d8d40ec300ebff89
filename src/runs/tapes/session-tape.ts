import { createReadStream } from "node:fs";
import { pipeline } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { messageOf } from "../../agents/guard/isolation.ts";
import { checkEdition } from "../../core/edition.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { parseExactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import type { JournaledEntry } from "../../desk/journal/desk-journal.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { Manifest } from "../../loading/manifest.ts";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";
import { type BodyLine, fromColumns, type TapeColumns } from "./tape-columns.ts";

/** Format 1 has only plain lines. In format 2, most come in batches of `TapeColumns`. */
export const TAPE_FORMAT = 2;

/** The first line of a tape. One tape holds one epoch of one desk, as gzipped lines of JSON. */
export interface TapeHeader extends Pick<Manifest, "edition" | "scenario" | "files" | "versions"> {
  readonly format: number;
  /** Left out by releases that kept a copy only of code with models, and whose parity took the present files. */
  readonly keepsCode?: true;
  readonly desk: string;
  /** The short hash by which `tradeswarm adopt` names this version of the user's files. Older tapes have none. */
  readonly code?: string | undefined;
  /** Missing on older tapes, whose AI traders were told that paper at an exchange was live. */
  readonly isPaper?: boolean | undefined;
  readonly epoch: number;
  readonly startNs: Nanos;
  /** What the desk remembered of earlier epochs. */
  readonly opened: IdentityEntry | undefined;
  readonly earlier: readonly JournaledEntry[];
}

export type TapeLine = readonly [kind: "header", header: TapeHeader] | BodyLine;

/** The part of a growing tape that is on disk, with the number and time of its last step. */
export interface WrittenTape {
  readonly path: string;
  readonly bytes: number;
  readonly event: number;
  readonly timeNs: Nanos;
}

/** Leaves out a last line that a crash has torn. @throws {UserError} if the tape is damaged elsewhere, or of a newer edition or format */
export async function* readTape(
  path: string,
  range?: { start: number; end: number },
): AsyncGenerator<TapeLine, undefined> {
  for await (const line of linesOf(path, range))
    yield line[0] === "header" ? ["header", checkedHeader(path, line[1])] : line;
}

async function* linesOf(path: string, range?: { start: number; end: number }): AsyncGenerator<TapeLine, undefined> {
  // Errors reach the loop through `input`.
  const input = pipeline(
    createReadStream(path, range),
    createGunzip({ finishFlush: constants.Z_SYNC_FLUSH }),
    () => undefined,
  );
  let isTorn = false;
  try {
    for await (const text of boundedLines(input, BytesMax.state, "the tape")) {
      if (isTorn) throw new Error("expected lines of JSON");
      const line = parseLine(text);
      if (line === undefined) isTorn = true;
      else if (line[0] === "columns") yield* fromColumns(line[1]);
      else yield line;
    }
  } catch (error) {
    throw new UserError(`${path} is damaged: ${messageOf(error)}`, { exitCode: ExitCode.inconclusive });
  } finally {
    input.destroy();
  }
}

/** Reads the whole tape, so that its checksums vouch for it before anything is run. @throws {UserError} */
export async function checkTape(path: string): Promise<TapeHeader> {
  let first: TapeLine | undefined;
  for await (const line of readTape(path)) first ??= line;
  return headerIn(path, first);
}

/** Reads only the first line, however long the tape is. @throws {UserError} */
export async function readHeader(path: string): Promise<TapeHeader> {
  for await (const line of readTape(path)) return headerIn(path, line);
  return headerIn(path, undefined);
}

function headerIn(path: string, first: TapeLine | undefined): TapeHeader {
  if (first?.[0] === "header" && first[1].format >= 1) return first[1];
  throw new UserError(`${path}: expected the tape of a session, found no header`, {
    exitCode: ExitCode.inconclusive,
  });
}

function checkedHeader(path: string, header: TapeHeader): TapeHeader {
  checkEdition(path, header);
  if (header.format > TAPE_FORMAT)
    throw new UserError(`${path} has format ${header.format}, and this version reads up to ${TAPE_FORMAT}: upgrade it`);
  return header;
}

type StoredLine = TapeLine | readonly [kind: "columns", batch: TapeColumns];

function parseLine(text: string): StoredLine | undefined {
  try {
    return parseExactJson(text) as StoredLine;
  } catch {
    return undefined;
  }
}
