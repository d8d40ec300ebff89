// Nearly all of a large instruments file is days with amounts, on which the YAML library spends a hundred times their size.
import { regexes } from "zod";

/** A table is replaced by one that has only this day, with the table's number. */
const MARK = "0001-01-01";
const FIELD = /(?<=[ {,])("?)(?:dividends|splits|rollGaps)\1:/g;
const ENTRY = String.raw`(?:"(?=.{10}")|'(?=.{10}':\s)|(?=.{10}:\s))(\d{4}-\d\d-\d\d)["']?: *(\d{1,20}(?:\.\d{1,20})?)`;
const FLOW_START = /\s*\{/y;
const FLOW_ENTRY = new RegExp(String.raw`\s*${ENTRY}\s*(,?\s*\}|,)`, "y");
/** The rest of a line, a few lines without content, and the indentation of the next. */
const NEXT_LINE = /(?: +(?:#.*)?)?(?:(?:\n *(?:#.*)?(?=\n)){0,100}\n( *)|$)/y;
const BLOCK_ENTRY = new RegExp(String.raw`(?=\S{10,12}: )${ENTRY}`, "y");

type Amounts = Record<string, number>;

interface Table {
  readonly amounts: Amounts;
  /** The offset in the text after its last entry. */
  readonly end: number;
}

export interface LiftedTables {
  /** The text with one entry in place of each table. */
  readonly rest: string;
  /** Puts the tables into what was parsed and checked of `rest`. */
  readonly restore: (value: unknown) => unknown;
}

/**
 * Takes plainly written, valid tables of days out of a YAML text. Any other is left to the library.
 * @param keepsPlaces whether all that is left stays at its line and column, for messages
 */
export function liftTables(text: string, keepsPlaces: boolean): LiftedTables {
  const tables = new Map<unknown, Amounts>();
  const parts: string[] = [];
  let done = 0;
  let lineStart = 0;
  let lineEnd = -1;
  let commentAt = -1;
  for (const field of text.includes(MARK) ? [] : text.matchAll(FIELD)) {
    if (field.index > lineEnd) {
      lineStart = text.lastIndexOf("\n", field.index) + 1;
      lineEnd = text.indexOf("\n", field.index);
      if (lineEnd < 0) lineEnd = text.length;
      commentAt = text.slice(lineStart, lineEnd).indexOf("#");
    }
    const column = field.index - lineStart;
    if (commentAt >= 0 && commentAt < column) continue;
    const start = field.index + field[0].length;
    const table = flowTable(text, start) ?? blockTable(text, start, column);
    if (table === undefined) continue;
    tables.set(tables.size + 1, Object.setPrototypeOf(table.amounts, Object.prototype) as Amounts);
    const word = `{${MARK}: ${tables.size}}`;
    parts.push(text.slice(done, start), keepsPlaces ? padded(` ${word}`, text.slice(start, table.end)) : ` ${word}`);
    done = table.end;
  }
  const restore = (value: unknown): unknown => {
    if (!(value instanceof Object) || Array.isArray(value)) return value;
    if (MARK in value) return tables.get(value[MARK]) ?? value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, restore(inner)]));
  };
  return { rest: parts.join("") + text.slice(done), restore };
}

function padded(word: string, replaced: string): string {
  const lines = replaced.split("\n");
  if (lines.length === 1) return word.padEnd(replaced.length);
  return word + "\n".repeat(lines.length - 1) + " ".repeat(lines[lines.length - 1].length);
}

function flowTable(text: string, start: number): Table | undefined {
  if (matchAt(FLOW_START, text, start) === null) return undefined;
  const amounts = noAmounts();
  for (let at = FLOW_START.lastIndex; ; at = FLOW_ENTRY.lastIndex) {
    const entry = matchAt(FLOW_ENTRY, text, at);
    if (entry === null || !addEntry(amounts, entry)) return undefined;
    if (entry[3].endsWith("}")) return { amounts, end: FLOW_ENTRY.lastIndex };
  }
}

function blockTable(text: string, start: number, fieldColumn: number): Table | undefined {
  const amounts = noAmounts();
  let tableColumn: number | undefined;
  for (let end = start; ; end = BLOCK_ENTRY.lastIndex) {
    const line = matchAt(NEXT_LINE, text, end);
    if (line === null || /[#\n]/.test(text.charAt(NEXT_LINE.lastIndex))) return undefined;
    const column = line.at(1)?.length ?? 0;
    if (column <= fieldColumn) return tableColumn === undefined ? undefined : { amounts, end };
    tableColumn ??= column;
    const entry = matchAt(BLOCK_ENTRY, text, NEXT_LINE.lastIndex);
    if (column !== tableColumn || entry === null || !addEntry(amounts, entry)) return undefined;
  }
}

/** Without a prototype, V8 makes no class for each symbol's series of days. */
function noAmounts(): Amounts {
  return Object.create(null) as Amounts;
}

/** @returns false for an entry that may need a message with its line */
function addEntry(amounts: Amounts, [, day, digits]: RegExpExecArray): boolean {
  const amount = Number(digits);
  const isExact = digits.length <= 15 || String(amount) === digits;
  const isDay = regexes.date.test(day);
  if (!isExact || !isDay || amount === 0 || day in amounts) return false;
  amounts[day] = amount;
  return true;
}

function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}
