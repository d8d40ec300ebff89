import { printable } from "../../core/printable.ts";
import { looksLikeTime } from "../columns/bar-columns.ts";
import { englishKeys } from "../columns/header-words.ts";
import { zoneNamed } from "../time/time-zones.ts";

type Fields = Readonly<Record<string, unknown>>;
type Row = readonly unknown[];
type HeaderTest = (names: readonly string[]) => boolean;

/** Levels of keys and lists under which rows are looked for. */
const DEPTH_MAX = 8;
const COLUMNS_MAX = 200;
const CLOSE_KEY = /^(?:\d?close|c|price|last|closeprice|fundingrate)$/;
const TICKER = /^[A-Z\d^][-A-Z\d.=_/:!]*$/;

interface Table {
  /** Under which the rows stand. */
  readonly key: string;
  /** Empty for rows without names. */
  readonly names: readonly string[];
  readonly rows: readonly Row[];
}

export interface JsonRows extends Omit<Table, "key"> {
  /** What the document says beside its rows. */
  readonly ticker: string | undefined;
  readonly timeZone: string | undefined;
  /** Sentences on what is missing from the rows. */
  readonly omissions: readonly string[];
}

/**
 * Finds the table of prices in an API's answer, under whatever keys it stands.
 * @param isWanted tells further tables, such as those with columns that the user has named
 */
export function rowsOfDocument(document: unknown, isWanted: HeaderTest): JsonRows | undefined {
  const search = new TableSearch(isWanted);
  search.visit(document, "", 0);
  const tables = search.finish();
  if (tables.length === 0) return undefined;
  const isBySymbol = tables.every(({ key }) => TICKER.test(key));
  const longest = tables.reduce((most, each) => (each.rows.length > most.rows.length ? each : most));
  const isJoined = isBySymbol && tables.length > 1 && tables.every(({ names }) => names.length > 0);
  const { names, rows } = isJoined ? joinedBySymbol(tables) : longest;
  const omissions: string[] = [];
  if (!isJoined && tables.length > 1)
    omissions.push(`has ${tables.length} tables, and only the longest was read, under "${printable(longest.key)}"`);
  if (search.fact(/^next_?(?:url|page_?token)$/i) !== undefined)
    omissions.push("names a next page, so it may end early");
  const ticker = search.fact(/^(?:\d\. )?(?:ticker|symbol|instrument)$/i) ?? (isBySymbol ? longest.key : undefined);
  const timeZone = zoneNamed(search.fact(/time.?zone(?:name)?$/i, /\/|^UTC$/) ?? "");
  return { names, rows, ticker: isJoined ? undefined : ticker, timeZone, omissions };
}

class TableSearch {
  readonly #isWanted: HeaderTest;
  readonly #tables: Table[] = [];
  /** Lists of plain values, which together may be a table. */
  readonly #columns: [name: string, values: Row][] = [];
  readonly #facts: [key: string, text: string][] = [];

  constructor(isWanted: HeaderTest) {
    this.#isWanted = isWanted;
  }

  visit(value: unknown, key: string, depth: number, parent: Fields = {}): void {
    if (typeof value === "string" && value !== "") this.#facts.push([key, value]);
    if (!(value instanceof Object) || depth > DEPTH_MAX) return;
    const table = Array.isArray(value) ? listedTable(value, parent) : keyedTable(value as Fields);
    if (table !== undefined && this.#hasPrices(table)) this.#tables.push({ ...table, key });
    else if (!Array.isArray(value))
      for (const [name, inner] of Object.entries(value)) this.visit(inner, name, depth + 1, value as Fields);
    else if (!(value[0] instanceof Object)) this.#columns.push([key, value]);
    else for (const inner of value) this.visit(inner, key, depth + 1);
  }

  finish(): Table[] {
    if (this.#tables.length > 0) return this.#tables;
    const closes = this.#columns.find(([name]) => this.#hasPrices({ names: [name], rows: [] }))?.[1] ?? [];
    const columns = this.#columns.filter(([, values]) => values.length === closes.length);
    const names = columns.map(([name]) => name);
    if (closes.length === 0 || new Set(names).size < names.length) return [];
    return [{ key: "", names, rows: closes.map((_, row) => columns.map(([, values]) => values[row])) }];
  }

  fact(key: RegExp, text = /./): string | undefined {
    return this.#facts.find((fact) => key.test(fact[0]) && text.test(fact[1]))?.[1];
  }

  #hasPrices({ names, rows }: Omit<Table, "key">): boolean {
    if (names.length === 0) return rows[0].length >= 5 && isTime(rows[0][0]);
    return this.#isWanted(names) || englishKeys(names).some((key) => CLOSE_KEY.test(key));
  }
}

/** A list of objects, or of lists whose names may stand beside it. */
function listedTable(list: Row, parent: Fields): Omit<Table, "key"> | undefined {
  if (isFields(list[0])) return tableOfObjects(list);
  if (!Array.isArray(list[0])) return undefined;
  const rows = list.map((row): Row => (Array.isArray(row) ? row : [row]));
  const header = parent["columns"] ?? parent["fields"] ?? parent["column_names"];
  const names = Array.isArray(header) ? header.map((name) => (typeof name === "string" ? name : "")) : [];
  const index = parent["index"];
  if (!Array.isArray(index) || !isTime(index[0])) return { names, rows };
  return { names: ["date", ...names], rows: rows.map((row, i): Row => [index[i], ...row]) };
}

/** Rows by their times, or columns by name that each have their values by row, as pandas writes them. */
function keyedTable(fields: Fields): Omit<Table, "key"> | undefined {
  const keys = Object.keys(fields);
  const values = Object.values(fields);
  if (keys.length === 0 || !values.every((value) => isFields(value))) return undefined;
  if (isTime(keys[0])) return tableOfObjects(values.map((row, i) => ({ date: keys[i], ...row })));
  const labels = Object.keys(values[0]);
  if (keys.length > COLUMNS_MAX || !/^\d/.test(labels[0] ?? "")) return undefined;
  return {
    names: [isTime(labels[0]) ? "date" : "", ...keys],
    rows: labels.map((label) => [label, ...values.map((column) => column[label])]),
  };
}

/** OANDA has the prices of a row one level down. */
function tableOfObjects(list: Row): Omit<Table, "key"> {
  const objects = list.map((row): Fields => {
    if (!isFields(row)) return {};
    const prices = row["mid"] ?? row["bid"] ?? row["ask"];
    return isFields(prices) ? { ...prices, ...row } : withHourlyRate(row);
  });
  const found = new Set<string>();
  for (const row of objects)
    for (const name in row) if (!(row[name] instanceof Object) && found.size < COLUMNS_MAX) found.add(name);
  const keys = [...found];
  // Polygon has both t and T, which is the ticker.
  const names = keys.map((key) =>
    key === "T" && typeof objects[0][key] === "string" && found.has("t") ? "ticker" : key,
  );
  return { names, rows: objects.map((row) => keys.map((key) => row[key])) };
}

/** ccxt's `fundingRate` of Deribit is for eight hours, in a row an hour. What is paid lies one level down. */
export function withHourlyRate(row: Fields): Fields {
  const { info } = row;
  return isFields(info) && "interest_1h" in info ? { ...row, interest_1h: info["interest_1h"] } : row;
}

function joinedBySymbol(tables: readonly Table[]): Omit<Table, "key"> {
  const [{ names }] = tables;
  const rows = tables.flatMap((table) => {
    const places = names.map((name) => table.names.indexOf(name));
    return table.rows.map((row) => [...places.map((place) => row[place]), table.key]);
  });
  return { names: [...names, "symbol"], rows };
}

function isTime(value: unknown): boolean {
  return (typeof value === "string" || typeof value === "number") && looksLikeTime(String(value));
}

function isFields(value: unknown): value is Fields {
  return value instanceof Object && !Array.isArray(value);
}
