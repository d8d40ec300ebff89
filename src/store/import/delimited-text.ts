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
const NUMBER_CHARS_MAX = 64;
/** The comma comes late, because tables with other separators may have decimal commas. */
const SEPARATORS = ["\t", ";", "|", ",", " "];
const GROUPED = {
  ".": /^[-+]?[1-9]\d{0,2}(?:[,'’\s]\d{3})+(?:\.\d+)?$/,
  ",": /^[-+]?[1-9]\d{0,2}(?:[.'’\s]\d{3})+(?:,\d+)?$/,
} as const;

/** Finds the separator and the decimal mark of a table from its first lines. */
export function detectDialect(head: readonly string[]): Dialect {
  const counts = SEPARATORS.map((mark) => head.filter((line) => line.split(mark, 3).length === 3).length);
  const most = Math.max(...counts.slice(0, -1));
  const separator = SEPARATORS.find((_, i) => counts[i] > most / 2) ?? ",";
  const votes = { ".": 0, ",": 0 };
  for (const line of head) {
    for (const field of splitFields(line, { separator })) {
      if (field.length > NUMBER_CHARS_MAX) continue;
      if (/^-?[\d,'’\s]+\.\d+$/.test(field) && !GROUPED[","].test(field)) votes["."]++;
      if (/^-?[\d.'’\s]+,\d+$/.test(field) && !GROUPED["."].test(field)) votes[","]++;
    }
  }
  return { separator, decimalMark: votes[","] > votes["."] ? "," : votes["."] > 0 ? "." : undefined };
}

/** The trimmed, unquoted fields of a line, without empty ones at its end. A quoted field cannot span lines. */
export function splitFields(line: string, { separator }: Pick<Dialect, "separator">): string[] {
  if (separator !== " " && !line.includes('"')) return plainFields(line, separator);
  const parts = separator === " " ? line.trim().split(/ +/, FIELDS_MAX) : line.split(separator, FIELDS_MAX);
  const fields: string[] = [];
  for (let i = 0; i < parts.length; i++) {
    const field = parts[i].trim();
    if (!field.startsWith('"')) {
      fields.push(field);
      continue;
    }
    const first = i;
    let quotes = field.split('"').length - 1;
    while (quotes % 2 === 1 && i + 1 < parts.length) quotes += parts[++i].split('"').length - 1;
    const quoted = parts
      .slice(first, i + 1)
      .join(separator)
      .trim();
    fields.push(quoted.endsWith('"') ? quoted.slice(1, -1).replaceAll('""', '"').trim() : quoted);
  }
  while (fields.at(-1) === "") fields.pop();
  return fields;
}

/** The usual line, without quotation marks. Here `split` and a second list would cost more than the fields themselves. */
function plainFields(line: string, separator: string): string[] {
  const fields: string[] = [];
  for (let start = 0; start < line.length && fields.length < FIELDS_MAX;) {
    const separatorAt = line.indexOf(separator, start);
    const end = separatorAt < 0 ? line.length : separatorAt;
    fields.push(line.slice(start, end).trim());
    start = end + separator.length;
  }
  while (fields.at(-1) === "") fields.pop();
  return fields;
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
