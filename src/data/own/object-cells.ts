import { UserError } from "../../core/errors.ts";
import { FIELDS_MAX } from "../../store/import/delimited-text.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { PLAIN_DIALECT } from "../formats/table-reader.ts";
import { cellOf, lineText, type OpenTable } from "./cells.ts";
import { rolesOf } from "./column-roles.ts";
import { isStampLike } from "./stamp-text.ts";
import { checkTableSize, jsonRowsAtLeast, ROWS_MAX } from "./table-limits.ts";
import type { TableHead } from "./table-types.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Reads one JSON table from the text, or else an object from each of its finished lines. @throws {UserError} */
export function readJsonCells(
  { place, text, finished }: { readonly place: string; readonly text: string; readonly finished: string },
  open: OpenTable,
): void {
  if (text.length > ROWS_MAX) checkTableSize(place, { rows: jsonRowsAtLeast(text), columns: 1 });
  const whole = parsed(text);
  const rows = rowsOf(whole, place);
  if (rows !== undefined) return addRows(numbered(rows), { place, unit: "row" }, open);
  if (isFields(whole)) return addRows(numbered([whole]), { place, unit: "row" }, open);
  if (/^(?:\[|\{\r?\n)/.test(text.trimStart()))
    throw new UserError(`${place}: is damaged or incomplete: it is no valid JSON`);

  const byLine = new Map<number, unknown>();
  for (const [at, line] of finished.split("\n").entries())
    if (line.trim() !== "") byLine.set(at + 1, parsed(line) ?? line);
  addRows(byLine, { place, unit: "line" }, open);
}

/** Reads a program's rows or columns. @throws {UserError} */
export function readObjectCells(data: unknown, place: string, open: OpenTable): void {
  const rows = rowsOf(data, place);
  if (rows === undefined) throw new UserError(`${place}: expected a file, rows, or columns of equal length`);
  addRows(numbered(rows), { place, unit: "row" }, open);
}

/** Python writes NaN and Infinity, which JSON lacks. @returns undefined for anything else that is no JSON */
function parsed(text: string): unknown {
  try {
    if (!/NaN|Infinity/.test(text)) return JSON.parse(text);
    // Strings are matched too, so that these words stay as they are within a headline.
    return JSON.parse(
      text.replaceAll(
        /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|([:,[] ?|^ +)(NaN|-?Infinity)(?=[,}\]\r\n])/gm,
        (found, before: string | undefined, word: string) =>
          before === undefined ? found : before + (word === "NaN" ? "null" : "1e999"),
      ),
    );
  } catch {
    return undefined;
  }
}

/** Knows rows, rows below a header, columns, an API's answer, and the shapes of pandas' `to_json`. */
function rowsOf(data: unknown, place: string): readonly unknown[] | undefined {
  if (isList(data)) {
    checkTableSize(place, { rows: isList(data[0]) ? data.length - 1 : data.length, columns: 1 });
    const [header, ...rows] = Array.from(data);
    return isList(header) ? rows.map((row) => underHeader(header, row)) : Array.from(data);
  }
  if (!isFields(data)) return undefined;
  const { columns, index, data: inner } = data;
  if (isList(inner) && isList(columns))
    return Array.from(inner, (row, at) => underHeader(columns, row, isList(index) ? { index: index[at] } : {}));
  if (isList(inner) && isFields(inner[0])) return Array.from(inner);
  const wrapped = wrappedRows(data);
  if (wrapped !== undefined) return wrapped;

  const entries = Object.entries(data);
  if (entries.every((entry): entry is [string, ArrayLike<unknown>] => isList(entry[1])))
    return rowsOfColumns(entries, place);
  if (!entries.every((entry): entry is [string, Fields] => isFields(entry[1]))) return undefined;
  if (isStampLike(entries[0][0])) return entries.map(([key, row]) => Object.assign({ index: key }, row));
  const keys = new Set(entries.flatMap(([, column]) => Object.keys(column)));
  return Array.from(keys, (key) => ({
    index: key,
    ...Object.fromEntries(entries.map(([name, column]) => [name, column[key]])),
  }));
}

/** The one list of rows in an answer such as `{ status, articles }`. An object with a time is itself a row or columns. */
function wrappedRows(data: Fields): unknown[] | undefined {
  const values = Object.values(data);
  const firstCells = values.map((value) => cellOf(isList(value) ? value[0] : value));
  const lists = values.filter((value) => isList(value));
  const ofRows = lists.filter((list) => isFields(list[0]) || (lists.length === 1 && list.length === 0));
  if (ofRows.length !== 1 || rolesOf(Object.keys(data), firstCells).time >= 0) return undefined;
  return Array.from(ofRows[0]);
}

function underHeader(header: ArrayLike<unknown>, row: unknown, first: Fields = {}): unknown {
  if (!isList(row) || row.length > header.length) return row;
  return { ...first, ...Object.fromEntries(Array.from(header, (name, at) => [String(name), row[at]])) };
}

function rowsOfColumns(columns: readonly [string, ArrayLike<unknown>][], place: string): Fields[] {
  const length = columns.at(0)?.[1].length ?? 0;
  for (const [name, values] of columns)
    if (values.length !== length)
      throw new UserError(`${place}: ${name} has ${values.length} values, but ${columns[0][0]} has ${length}`);
  checkTableSize(place, { rows: length, columns: columns.length });
  return Array.from({ length }, (_, at) => Object.fromEntries(columns.map(([name, values]) => [name, values[at]])));
}

function addRows(rows: ReadonlyMap<number, unknown>, head: Pick<TableHead, "place" | "unit">, open: OpenTable): void {
  if (rows.size === 0) return;
  const found = new Set<string>();
  for (const [line, row] of rows) {
    if (!isFields(row))
      throw new UserError(
        `${lineText(head, line)}: expected an object with a time and values, found ${excerpt(String(cellOf(row)))}`,
      );
    for (const name of Object.keys(row)) found.add(name);
  }
  if (found.size >= FIELDS_MAX) throw new UserError(`${head.place}: has ${FIELDS_MAX} columns or more`);
  const names = [...found];
  checkTableSize(head.place, { rows: rows.size, columns: names.length });
  const addRow = open({ ...head, names, dialect: PLAIN_DIALECT });
  for (const [line, row] of rows as ReadonlyMap<number, Fields>) {
    const values = names.map((name) => (Object.hasOwn(row, name) ? row[name] : ""));
    const cells = values.map((value) => cellOf(value));
    addRow(cells, line, values);
  }
}

function numbered(rows: readonly unknown[]): Map<number, unknown> {
  return new Map(rows.map((row, at) => [at + 1, row]));
}

function isList(value: unknown): value is ArrayLike<unknown> {
  return Array.isArray(value) || ArrayBuffer.isView(value);
}

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !isList(value);
}
