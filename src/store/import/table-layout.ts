import { columnKey, detectDialect, type Dialect, splitRow } from "./delimited-text.ts";

/** Where the columns and the data of a table are. */
export interface TableLayout extends Dialect {
  /** The `columnKey` of each column; empty without a header. */
  readonly columns: readonly string[];
  /** Titles and header lines above the data. */
  readonly linesAbove: number;
  /** Fields of the first row of data; empty without one. */
  readonly firstRow: readonly string[];
}

/** Data begins at the first line with two numbers. The header is the fullest line above it; the others are titles. */
export function detectLayout(head: readonly string[]): TableLayout {
  const dialect = detectDialect(head);
  let columns: readonly string[] = [];
  for (const [index, line] of head.entries()) {
    const { fields } = splitRow(line, dialect);
    const numbers = fields.filter((field) => /^[-+]?\d[-+\d.,:/eE'’\s]*$/.test(field));
    if (numbers.length >= 2) return { ...dialect, columns, linesAbove: index, firstRow: fields };
    if (fields.length > Math.max(2, columns.length)) columns = fields.map((field) => columnKey(field));
  }
  return { ...dialect, columns, linesAbove: head.length, firstRow: [] };
}

/** The fields of a line that is a row of data. */
export function dataFields(
  line: { readonly text: string; readonly number: number },
  layout: TableLayout,
): string[] | undefined {
  const { fields } = splitRow(line.text, layout);
  return isDataRow({ fields, number: line.number }, layout) ? fields : undefined;
}

/** False for titles, empty rows and headers, including those of files that were joined. */
export function isDataRow(
  { fields, number }: { readonly fields: readonly string[]; readonly number: number },
  layout: TableLayout,
): boolean {
  return number > layout.linesAbove && !fields.every((field, i) => columnKey(field) === layout.columns[i]);
}
