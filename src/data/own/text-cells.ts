import { isUtf8 } from "node:buffer";
import { UserError } from "../../core/errors.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { detectDialect, FIELDS_MAX, SEPARATORS, splitRow } from "../../store/import/delimited-text.ts";
import { HEAD_LINES_MAX, type TextSource, transcoder } from "../../store/import/line-reader.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { rowAt, UNCLOSED_QUOTE } from "../../store/import/row-joiner.ts";
import { decoderFor, isGarbled, UTF8_ADVICE } from "../../store/text-encoding.ts";
import type { OpenTable } from "./cells.ts";
import { isTextName, rolesOf } from "./column-roles.ts";
import { readJsonCells } from "./object-cells.ts";
import { isStampLike } from "./stamps.ts";
import { checkTableSize, rowsMaxOf } from "./table-limits.ts";

const NO_DATA = /^(?:[\s,;|]*$|#(?!N\/A|[,;\t|]))/;
const COMPACT_TIME = /^\d{8}T\d{6}$/;
const HASHTAG = /^#\S/;

/** A text without a header that names a time. In a workbook or a zip, it is named and passed over. */
export class NoTable extends UserError {}

/** Reads delimited text or JSON. In a followed text, what comes after the last line end waits. @throws {UserError} */
export async function readTextCells(source: TextSource, open: OpenTable, isFollowed: boolean): Promise<void> {
  const { place } = source;
  const { text, hasBadBytes } = await textOf(source, isFollowed);
  const finished = isFollowed ? text.slice(0, Math.max(0, text.lastIndexOf("\n"))) : text;
  if (/^\s*[[{]/.test(text))
    return readJsonCells({ place, text, finished }, (table) => open({ ...table, hasBadBytes }));
  const head = finished.split("\n", HEAD_LINES_MAX);
  if (isFollowed && hasNoData(head) && hasNoData(finished.split("\n"))) return;

  const { headerAt, separator } = findHeader(head, place);
  const names = splitRow(head[headerAt], { separator }).fields;
  if (head[headerAt].includes("\0")) throw new UserError(`${place}: its header is not UTF-8: ${UTF8_ADVICE}`);
  if (names.length >= FIELDS_MAX)
    throw new UserError(`${place}: has ${FIELDS_MAX} columns or more: save it as Parquet`);
  const rowsMax = rowsMaxOf(names.length);
  if (hasMoreLines(finished, rowsMax)) {
    const rows = rowsAtLeast(finished, { headerAt, header: head[headerAt].trim(), separator }, rowsMax);
    checkTableSize(place, { rows, columns: names.length });
  }

  const lines = finished.split("\n");
  const dialect = { separator, decimalMark: decimalMarkOf(lines, separator) };
  const addRow = open({ place, names, dialect, unit: "line", hasBadBytes });
  const { time } = rolesOf(names, []);
  const hasTime = (line: string): boolean => {
    const field = splitRow(line, dialect).fields[Math.max(0, time)] ?? "";
    return isStampLike(field) || COMPACT_TIME.test(field);
  };
  const beginsWithText = isTextName(names[0]);
  const header = lines[headerAt].trim();
  for (let at = headerAt + 1; at < lines.length; at++) {
    const line = lines[at];
    const isBlankOrComment = NO_DATA.test(line) && !(beginsWithText && HASHTAG.test(line) && hasTime(line));
    // Files that were joined repeat their header.
    if (isBlankOrComment || line.trim() === header) continue;
    const row = rowAt(lines, at, dialect);
    // A row that is still being written has no rows after it.
    if (row === undefined && isFollowed && !lines.slice(at + 1).some((each) => hasTime(each))) return;
    if (row === undefined) throw new UserError(`${place}: line ${at + 1}: ${UNCLOSED_QUOTE}`);
    addRow(row.fields, at + 1);
    at = row.last;
  }
}

function hasNoData(lines: readonly string[]): boolean {
  return lines.every((line) => NO_DATA.test(line));
}

function hasMoreLines(text: string, linesMax: number): boolean {
  let lineEnds = 0;
  for (let at = text.indexOf("\n"); at >= 0 && lineEnds < linesMax; at = text.indexOf("\n", at + 1)) lineEnds++;
  return lineEnds === linesMax;
}

/** Counts the lines that begin a row and have a digit, as every time has. It stops above `rowsMax`. */
function rowsAtLeast(
  text: string,
  { headerAt, header, separator }: { readonly headerAt: number; readonly header: string; readonly separator: string },
  rowsMax: number,
): number {
  let rows = 0;
  let isQuoted: boolean = false;
  for (let at = 0, start = 0; start < text.length && rows <= rowsMax; at++) {
    const lineEnd = text.indexOf("\n", start);
    const line = text.slice(start, lineEnd < 0 ? text.length : lineEnd);
    start += line.length + 1;
    if (!isQuoted) {
      if (at <= headerAt || (NO_DATA.test(line) && !HASHTAG.test(line)) || line.trim() === header) continue;
      if (/\d/.test(line) && !NO_DATA.test(line)) rows++;
    }
    if (line.includes('"')) isQuoted = splitRow(isQuoted ? `"${line}` : line, { separator }).quotes === "open";
  }
  return rows;
}

async function textOf(source: TextSource, isFollowed: boolean): Promise<{ text: string; hasBadBytes: boolean }> {
  const pieces = source.pieces({});
  const parts: Buffer[] = [];
  let bytes = 0;
  try {
    let piece = await pieces.next();
    for (; piece.done !== true; piece = await pieces.next()) {
      bytes += piece.value.length;
      if (bytes > BytesMax.state)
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
  const text = transcoder(content)(content).toString().replaceAll("\uFEFF", "");
  // A file that is being written may end within a character.
  const wholeLines = content.subarray(0, isFollowed ? content.lastIndexOf("\n") + 1 : content.length);
  return { text, hasBadBytes: decoderFor(content).encoding === "utf-8" && !isUtf8(wholeLines) };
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
  return (rowAt(lines, first, { separator }) ?? splitRow(lines[first], { separator })).fields;
}

function decimalMarkOf(lines: readonly string[], separator: string): "." | "," | undefined {
  // Between commas, only a quoted field can have a decimal comma.
  const mayShowMark = separator === "," ? /[."]/ : /[.,]/;
  for (let at = 0; at < lines.length; at += HEAD_LINES_MAX) {
    const block = lines.slice(at, at + HEAD_LINES_MAX);
    if (!block.some((line) => mayShowMark.test(line))) continue;
    const { decimalMark } = detectDialect(block, separator);
    if (decimalMark !== undefined) return decimalMark;
  }
  return undefined;
}
