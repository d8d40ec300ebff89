import Papa from "papaparse";
import { isDecimalText } from "../../core/decimal.ts";
import { plainDecimal } from "../../core/plain-decimal.ts";

/** How a table is written. */
export interface Dialect {
  readonly separator: string;
  /** Undefined where the first lines do not show it; `1,234` is then ambiguous. */
  readonly decimalMark: "." | "," | undefined;
}

/** Fields of a line that are read; LOBSTER's widest book has 4,000. */
export const FIELDS_MAX = 5_000;
/** The comma comes late, because tables with other separators may have decimal commas. */
export const SEPARATORS = ["\t", ";", "|", ",", " "] as const;
const NUMBER_CHARS_MAX = 64;
const GROUPED = {
  ".": /^[-+]?[1-9]\d{0,2}(?:[,'’\s]\d{3})+(?:\.\d+)?$/,
  ",": /^[-+]?[1-9]\d{0,2}(?:[.'’\s]\d{3})+(?:,\d+)?$/,
} as const;
const PARSERS = new Map<string, Papa.Parser>(
  SEPARATORS.map((delimiter) => [delimiter, new Papa.Parser({ delimiter, newline: "\n" })]),
);
/** Spaces between a separator and a quoted field, as in `1, "a, b"`. Within a field, quotation marks come in pairs. */
const SPACES_BEFORE_QUOTE = /(^|[\t;|,]) +(?=(?:"")*"(?!")|""(?:[\t;|,]|$))/g;

/**
 * The separator that cuts most of a table's first lines into `fieldsMin` fields or more.
 * Papa Parse's own guess sees only ten lines, and is misled by titles and damaged rows among them.
 */
export function findSeparator(head: readonly string[], fieldsMin: number): string {
  const counts = SEPARATORS.map(
    (mark) => head.filter((line) => line.split(mark, fieldsMin).length === fieldsMin).length,
  );
  // Times and titles have spaces, so those count only where nothing else does.
  const most = Math.max(...counts.slice(0, -1));
  return SEPARATORS.find((_, i) => counts[i] > most / 2) ?? ",";
}

/** Finds the decimal mark of a table from its first lines. */
export function detectDialect(head: readonly string[], separator = findSeparator(head, 3)): Dialect {
  const votes = { ".": 0, ",": 0 };
  for (const line of head) {
    for (const field of splitRow(line, { separator }).fields) {
      if (field.length > NUMBER_CHARS_MAX) continue;
      if (/^-?[\d,'’\s]+\.\d+$/.test(field) && !GROUPED[","].test(field)) votes["."]++;
      if (/^-?[\d.'’\s]+,\d+$/.test(field) && !GROUPED["."].test(field)) votes[","]++;
    }
  }
  return { separator, decimalMark: votes[","] > votes["."] ? "," : votes["."] > 0 ? "." : undefined };
}

export interface SplitRow {
  /** Trimmed and unquoted, without empty ones at the end. */
  readonly fields: string[];
  /** `open` if the text ends within a quoted field. `stray` if such a field has a mark that is neither doubled nor its end. */
  readonly quotes: "closed" | "open" | "stray";
}

/** Splits the text of one row, whose quoted fields may hold line breaks. */
export function splitRow(text: string, { separator }: Pick<Dialect, "separator">): SplitRow {
  const parser = PARSERS.get(separator) as Papa.Parser;
  const { data, errors } = parser.parse(withoutPadding(text, separator), 0, false) as Papa.ParseResult<string[]>;
  if (errors.length === 0) return { fields: trimmed(data.at(0) ?? []), quotes: "closed" };
  const isStray = errors.some(({ code }) => code === "InvalidQuotes");
  const isOpen = errors.some(({ code }) => code === "MissingQuotes");
  // In `"Sold" says the bank`, the marks belong to the text.
  const cells = isStray && isOpen ? text.split(separator) : data[0];
  return { fields: trimmed(cells), quotes: isStray ? "stray" : "open" };
}

/** In place, because this runs for each row. */
function trimmed(cells: string[]): string[] {
  if (cells.length > FIELDS_MAX) cells.length = FIELDS_MAX;
  for (let at = 0; at < cells.length; at++) cells[at] = cells[at].trim();
  while (cells.at(-1) === "") cells.pop();
  return cells;
}

function withoutPadding(text: string, separator: string): string {
  if (separator === " ") return text.trim().replaceAll(/ +/g, " ");
  if (!text.includes('"')) return text;
  return text
    .trimEnd()
    .replaceAll(SPACES_BEFORE_QUOTE, (padded, before: string) =>
      before === "" || before === separator ? before : padded,
    );
}

/** A column's name without case and punctuation: `<OPEN>` is `open`, `Local Timestamp` is `localtimestamp`. */
export function columnKey(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, "");
}

/** A number with a decimal point and no digit grouping. Any other field, or an ambiguous one, is returned as it is. */
export function ungrouped(field: string, { decimalMark }: Dialect): string {
  if (field.length > NUMBER_CHARS_MAX) return field;
  // One comma may be a decimal mark; two are not.
  if (decimalMark === undefined && field.split(",").length === 2) return field;
  const digits = GROUPED[decimalMark ?? "."].test(field)
    ? field.replaceAll(decimalMark === "," ? /[.'’\s]/g : /[,'’\s]/g, "")
    : field;
  return decimalMark === "," ? digits.replace(",", ".") : digits;
}

/** Like `ungrouped`, and without an exponent: the input of `parseOnGrid`. */
export function decimalField(field: string, dialect: Dialect): string {
  const text = ungrouped(field.replace("\u2212", "-"), dialect);
  return isDecimalText(text) || text.length > NUMBER_CHARS_MAX ? text : (plainDecimal(text) ?? field);
}
