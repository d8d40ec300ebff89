// Parsing a table takes many times as long as counting its rows, so each format counts first.
import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";

export const ROWS_MAX = 5_000_000;
const CELLS_MAX = 100_000_000;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const LINE_FEED = 0x0a;
/** With this bit set, `[` is `{` and `]` is `}`. */
const BRACE_BIT = 0x20;
const OPENING = 0x7b;
const CLOSING = 0x7d;

export function rowsMaxOf(columns: number): number {
  return Math.min(ROWS_MAX, Math.ceil(CELLS_MAX / columns));
}

/** @param rows how many it has at least @throws {UserError} */
export function checkTableSize(place: string, { rows, columns }: { rows: number; columns: number }): void {
  const rowsMax = rowsMaxOf(columns);
  if (rows <= rowsMax) return;
  const found = `more than ${rowsMax} rows${rowsMax < ROWS_MAX ? ` of ${columns} columns` : ""}`;
  throw new UserError(
    printable(
      `${place}: has ${found}, and a table may have ${ROWS_MAX} rows and ${CELLS_MAX} cells: keep only the symbols, times and columns that you need`,
    ),
  );
}

/**
 * How many rows a JSON text has at least. They are its lines, or the members of its outer list or object, or of one within that.
 * The first member may be a header.
 */
export function jsonRowsAtLeast(text: string): number {
  let depth = 0;
  let documents = 0;
  let mostCommas = 0;
  /** By depth, in the list or object that is open there. */
  const commas = [0, 0, 0];
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = endOfString(text, at);
    else if (code === COMMA && depth < commas.length) mostCommas = Math.max(mostCommas, ++commas[depth]);
    else if ((code | BRACE_BIT) === CLOSING && depth > 0) depth--;
    else if ((code | BRACE_BIT) === OPENING) {
      if (depth++ === 0) documents++;
      if (depth < commas.length) commas[depth] = 0;
    }
  }
  return Math.max(documents, mostCommas);
}

/** A string that is not closed ends with its line. */
function endOfString(text: string, opening: number): number {
  for (let at = opening + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE || code === LINE_FEED) return at;
    if (code === BACKSLASH) at++;
  }
  return text.length;
}
