import { isUtf8 } from "node:buffer";
import { UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { detectDialect, FIELDS_MAX, SEPARATORS, splitRow } from "../../store/import/delimited-text.ts";
import { HEAD_LINES_MAX, type TextSource, transcoder } from "../../store/import/line-reader.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { rowFrom, UNCLOSED_QUOTE } from "../../store/import/row-joiner.ts";
import { decoderFor, isGarbled, UTF8_ADVICE } from "../../store/text-encoding.ts";
import type { BarOptions } from "../bar-types.ts";
import { isTextName, rolesOf } from "./column-roles.ts";
import { LineFields } from "./line-fields.ts";
import { readJsonCells } from "./object-cells.ts";
import type { OwnTableBuilder } from "./own-table.ts";
import { isStampLike } from "./stamp-text.ts";
import { checkTableSize, rowsMaxOf } from "./table-limits.ts";
import type { TableHead } from "./table-types.ts";

const NO_DATA = /^(?:[\s,;|]*$|#(?!N\/A|[,;\t|]))/;
const COMPACT_TIME = /^\d{8}T\d{6}$/;
const HASHTAG = /^#\S/;
/** A longer text may take a second, and reports no progress. */
const LONG_JSON_BYTES = 2 ** 22;
const LINES_PER_PROGRESS = 16_384;
const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const HASH = 35;

/** A text without a header that names a time. In a workbook or a zip, it is named and passed over. */
export class NoTable extends UserError {}

export interface TextOptions extends Pick<BarOptions, "onProgress"> {
  readonly open: (head: TableHead) => OwnTableBuilder;
  /** Whether what comes after the last line end waits. */
  readonly isFollowed: boolean;
}

/** Reads delimited text or JSON. @throws {UserError} */
export async function readTextCells(source: TextSource, options: TextOptions): Promise<void> {
  const { place } = source;
  const { open, isFollowed } = options;
  const { bytes, hasBadBytes } = await utf8Of(source, isFollowed);
  const finished = isFollowed ? bytes.subarray(0, Math.max(0, bytes.lastIndexOf(LINE_FEED))) : bytes;
  if (/^\s*[[{]/.test(linesOf(bytes).find((line) => line.trim() !== "") ?? "")) {
    using _ = beginPhase("reading own data as JSON", { isLong: bytes.length > LONG_JSON_BYTES });
    const text = bytes.toString();
    const texts = { place, text, finished: isFollowed ? finished.toString() : text };
    return readJsonCells(texts, (table) => open({ ...table, hasBadBytes }).add);
  }
  if (isFollowed && linesOf(finished).every((line) => NO_DATA.test(line))) return;

  const head = linesOf(finished).take(HEAD_LINES_MAX).toArray();
  const { headerAt, separator } = findHeader(head, place);
  const names = splitRow(head[headerAt], { separator }).fields;
  if (head[headerAt].includes("\0")) throw new UserError(`${place}: its header is not UTF-8: ${UTF8_ADVICE}`);
  if (names.length >= FIELDS_MAX)
    throw new UserError(`${place}: has ${FIELDS_MAX} columns or more: save it as Parquet`);
  const layout = { headerAt, header: head[headerAt].trim(), separator };
  const rowsMax = rowsMaxOf(names.length);
  if (hasMoreLines(finished, rowsMax))
    checkTableSize(place, { rows: rowsAtLeast(finished, layout, rowsMax), columns: names.length });

  const dialect = { separator, decimalMark: decimalMarkOf(finished, separator) };
  const table = open({ place, names, dialect, unit: "line", hasBadBytes });
  addRows(finished, table, { ...options, ...layout, place, names });
}

interface Layout {
  readonly headerAt: number;
  readonly header: string;
  readonly separator: string;
}

function addRows(
  bytes: Buffer,
  table: OwnTableBuilder,
  options: TextOptions & Layout & Pick<TableHead, "place" | "names">,
): void {
  const { place, names, header, headerAt, isFollowed, onProgress } = options;
  const { dialect } = table;
  const { time } = rolesOf(names, []);
  const hasTime = (line: string): boolean => {
    const field = splitRow(line, dialect).fields[Math.max(0, time)] ?? "";
    return isStampLike(field) || COMPACT_TIME.test(field);
  };
  const beginsWithText = isTextName(names[0]);
  const fields = new LineFields(bytes, dialect, names.length);
  /** The header, or the last line of a row that has several. */
  let lastRead = headerAt + 1;
  for (let start = 0, end = 0, number = 1; start <= bytes.length; start = end + 1, number++) {
    end = lineEndOf(bytes, start);
    if (number % LINES_PER_PROGRESS === 0) onProgress?.(start / bytes.length);
    if (number <= lastRead) continue;
    const textEnd = end > start && bytes[end - 1] === CARRIAGE_RETURN ? end - 1 : end;
    if (bytes[start] !== HASH && fields.split(start, textEnd) && table.addFields(fields, number)) continue;

    const line = bytes.toString("utf8", start, end);
    const isBlankOrComment = NO_DATA.test(line) && !(beginsWithText && HASHTAG.test(line) && hasTime(line));
    // Files that were joined repeat their header.
    if (isBlankOrComment || line.trim() === header) continue;
    const row = rowFrom(line, linesOf(bytes, end + 1), dialect);
    // A row that is still being written has no rows after it.
    if (row === undefined && isFollowed && !linesOf(bytes, end + 1).some((each) => hasTime(each))) return;
    if (row === undefined) throw new UserError(`${place}: line ${number}: ${UNCLOSED_QUOTE}`);
    table.add(row.fields, number);
    lastRead = number + row.laterLines;
  }
}

function* linesOf(bytes: Buffer, from = 0): Generator<string, undefined> {
  for (let start = from, end = 0; start <= bytes.length; start = end + 1) {
    end = lineEndOf(bytes, start);
    yield bytes.toString("utf8", start, end);
  }
}

function lineEndOf(bytes: Buffer, start: number): number {
  const end = bytes.indexOf(LINE_FEED, start);
  return end < 0 ? bytes.length : end;
}

function hasMoreLines(bytes: Buffer, linesMax: number): boolean {
  let lines = 0;
  // Each of the lines that are left takes a byte at least.
  for (let at = 0; lines <= linesMax && lines + bytes.length - at >= linesMax; at = lineEndOf(bytes, at) + 1) lines++;
  return lines > linesMax;
}

/** Counts the lines that begin a row and have a digit, as every time has. It stops above `rowsMax`. */
function rowsAtLeast(bytes: Buffer, { headerAt, header, separator }: Layout, rowsMax: number): number {
  let rows = 0;
  let isQuoted: boolean = false;
  for (const line of linesOf(bytes).drop(headerAt + 1)) {
    if (rows > rowsMax) break;
    if (!isQuoted) {
      if ((NO_DATA.test(line) && !HASHTAG.test(line)) || line.trim() === header) continue;
      if (/\d/.test(line) && !NO_DATA.test(line)) rows++;
    }
    if (line.includes('"')) isQuoted = splitRow(isQuoted ? `"${line}` : line, { separator }).quotes === "open";
  }
  return rows;
}

/** The whole text as UTF-8, without byte-order marks. */
async function utf8Of(source: TextSource, isFollowed: boolean): Promise<{ bytes: Buffer; hasBadBytes: boolean }> {
  const pieces = source.pieces({});
  const parts: Buffer[] = [];
  let size = 0;
  try {
    let piece = await pieces.next();
    for (; piece.done !== true; piece = await pieces.next()) {
      size += piece.value.length;
      if (size > BytesMax.state)
        throw new UserError(
          `${source.place}: has more than ${BytesMax.state / 2 ** 20} MiB of text: save it as Parquet`,
        );
      parts.push(piece.value);
    }
    if (piece.value !== undefined) throw new UserError(`${source.place}: is damaged or incomplete: ${piece.value}`);
  } finally {
    await pieces.return(undefined);
  }
  const content = Buffer.concat(parts);
  const marked = transcoder(content)(content);
  const bytes = marked.includes("\uFEFF") ? Buffer.from(marked.toString().replaceAll("\uFEFF", "")) : marked;
  // A file that is being written may end within a character.
  const wholeLines = content.subarray(0, isFollowed ? content.lastIndexOf("\n") + 1 : content.length);
  return { bytes, hasBadBytes: decoderFor(content).encoding === "utf-8" && !isUtf8(wholeLines) };
}

/** The header stands above the first row with a time. Failing that, it is the first line that names a time. */
function findHeader(lines: readonly string[], place: string): { headerAt: number; separator: string } {
  const filled = [...lines.keys()].filter((at) => !NO_DATA.test(lines[at]));
  let named: ReturnType<typeof findHeader> | undefined;
  for (const [rank, headerAt] of filled.entries()) {
    for (const separator of SEPARATORS) {
      const names = splitRow(lines[headerAt], { separator }).fields;
      if (names.length < 2 || (separator === " " && /[\t;|,]/.test(lines[headerAt]))) continue;
      const firstRow = rank + 1 < filled.length ? fieldsOfRow(lines, filled[rank + 1], separator) : [];
      const { time } = rolesOf(names, firstRow);
      if (time < 0 || isStampLike(names[time])) continue;
      // Below a header, a row with a damaged time must not pass for another header.
      const isBetter = named === undefined || rolesOf(names, []).time >= 0;
      if (isBetter && isStampLike(firstRow[time] ?? "")) return { headerAt, separator };
      named ??= { headerAt, separator };
    }
  }
  if (named !== undefined) return named;
  const first = (lines[filled[0]] ?? "").trim();
  const found = excerpt(first) + (isGarbled(first) ? `: ${UTF8_ADVICE}` : "");
  throw new NoTable(`${place}: expected a header with a time and a value, such as "date,mood", found ${found}`);
}

function fieldsOfRow(lines: readonly string[], first: number, separator: string): string[] {
  return (rowFrom(lines[first], lines.values().drop(first + 1), { separator }) ?? splitRow(lines[first], { separator }))
    .fields;
}

/** That of the first block of lines that shows one. */
function decimalMarkOf(bytes: Buffer, separator: string): "." | "," | undefined {
  // Between commas, only a quoted field can have a decimal comma.
  const mayShowMark = separator === "," ? /\.\d|"[^"\n]*,\d+\s*"/ : /[.,]\d/;
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    for (let lines = 0; lines < HEAD_LINES_MAX && end < bytes.length; lines++) end = lineEndOf(bytes, end) + 1;
    const block = bytes.toString("utf8", start, end);
    if (!mayShowMark.test(block)) continue;
    const { decimalMark } = detectDialect(block.split("\n"), separator);
    if (decimalMark !== undefined) return decimalMark;
  }
  return undefined;
}
