import { UserError } from "../../core/errors.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { detectDialect, FIELDS_MAX, splitFields } from "../../store/import/delimited-text.ts";
import { HEAD_LINES_MAX, type TextSource, transcoder } from "../../store/import/line-reader.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import type { OpenTable } from "./cells.ts";
import { isTextName, rolesOf } from "./column-roles.ts";
import { readJsonCells } from "./object-cells.ts";
import { isStampLike } from "./stamps.ts";

const SEPARATORS = ["\t", ";", "|", ",", " "];
const NO_DATA = /^(?:[\s,;|]*$|#(?!N\/A|[,;\t|]))/;
const COMPACT_TIME = /^\d{8}T\d{6}$/;
const HASHTAG = /^#\S/;

/** A text without a header that names a time. In a workbook or a zip, it is named and passed over. */
export class NoTable extends UserError {}

/** Reads delimited text or JSON. In a followed text, what comes after the last line end waits. @throws {UserError} */
export async function readTextCells(source: TextSource, open: OpenTable, isFollowed: boolean): Promise<void> {
  const { place } = source;
  const text = await textOf(source);
  const lines = text.split("\n");
  if (isFollowed) lines.pop();
  if (/^\s*[[{]/.test(text)) return readJsonCells({ place, text, lines }, open);
  if (isFollowed && lines.every((line) => NO_DATA.test(line))) return;

  const { headerAt, separator } = findHeader(lines.slice(0, HEAD_LINES_MAX), place);
  const names = splitFields(lines[headerAt], { separator });
  if (names.length >= FIELDS_MAX)
    throw new UserError(`${place}: has ${FIELDS_MAX} columns or more: save it as Parquet`);
  const dialect = { separator, decimalMark: decimalMarkOf(lines, separator) };
  const addRow = open({ place, names, dialect, unit: "line" });
  const { time } = rolesOf(names, []);
  const hasTime = (line: string): boolean => {
    const field = splitFields(line, dialect)[Math.max(0, time)] ?? "";
    return isStampLike(field) || COMPACT_TIME.test(field);
  };
  const beginsWithText = isTextName(names[0]);
  for (let at = headerAt + 1; at < lines.length; at++) {
    const isBlankOrComment =
      NO_DATA.test(lines[at]) && !(beginsWithText && HASHTAG.test(lines[at]) && hasTime(lines[at]));
    // Files that were joined repeat their header.
    if (isBlankOrComment || lines[at].trim() === lines[headerAt].trim()) continue;
    const last = lastLineOfRow(lines, at, separator);
    // A row that is still being written has no rows after it.
    if (last === lines.length && isFollowed && !lines.slice(at + 1).some((line) => hasTime(line))) return;
    if (last === lines.length) throw new UserError(`${place}: line ${at + 1}: a quotation mark is not closed`);
    const row = lines.slice(at, last + 1).join("\n");
    addRow(splitFields(row.replaceAll("\r\n", "\n"), dialect), at + 1);
    at = last;
  }
}

async function textOf(source: TextSource): Promise<string> {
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
  return transcoder(content)(content).toString().replaceAll("\uFEFF", "");
}

/** The header stands above the first row with a time. Failing that, it is the first line that names a time. */
function findHeader(lines: readonly string[], place: string): { headerAt: number; separator: string } {
  const filled = [...lines.keys()].filter((at) => !NO_DATA.test(lines[at]));
  let named: ReturnType<typeof findHeader> | undefined;
  for (const [rank, headerAt] of filled.entries()) {
    for (const separator of SEPARATORS) {
      const names = splitFields(lines[headerAt], { separator });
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
  const found = excerpt((lines[filled[0]] ?? "").trim());
  throw new NoTable(`${place}: expected a header with a time and a value, such as "date,mood", found ${found}`);
}

function fieldsOfRow(lines: readonly string[], first: number, separator: string): string[] {
  return splitFields(lines.slice(first, lastLineOfRow(lines, first, separator) + 1).join("\n"), { separator });
}

function decimalMarkOf(lines: readonly string[], separator: string): "." | "," | undefined {
  for (let at = 0; at < lines.length; at += HEAD_LINES_MAX) {
    // `detectDialect` needs three columns.
    const rows = lines
      .slice(at, at + HEAD_LINES_MAX)
      .map((line) => `${splitFields(line, { separator }).join("\t")}\t\t`);
    const { decimalMark } = detectDialect(rows);
    if (decimalMark !== undefined) return decimalMark;
  }
  return undefined;
}

/** A quoted headline may span lines. @returns the number of lines if its quotation mark is never closed */
function lastLineOfRow(lines: readonly string[], first: number, separator: string): number {
  if (!lines[first].includes('"')) return first;
  let isQuoted = false;
  for (let at = first; at < lines.length; at++) {
    for (const part of lines[at].split(separator)) {
      const hasOddQuotes = part.split('"').length % 2 === 0;
      if (hasOddQuotes && (isQuoted || part.trimStart().startsWith('"'))) isQuoted = !isQuoted;
    }
    if (!isQuoted) return at;
  }
  return lines.length;
}
