import { textMarketsOf } from "../own/table-texts.ts";
import type { MarketRows, OwnTable, OwnTableColumn, TableColumn } from "../own/table-types.ts";

/** So much of a text's known end is read again, to prove that the end alone is understood as the whole was. */
const OVERLAP_BYTES = 32_768;
const LINE_END = 0x0a;

/** The header and the end of a text that has grown. */
export interface Tail {
  readonly bytes: Buffer;
  /** How many of its lines were read before. */
  readonly knownLines: number;
}

/** @returns undefined unless a long text has only been appended to */
export function tailOf(before: Buffer, now: Buffer): Tail | undefined {
  if (before.length < 2 * OVERLAP_BYTES || !now.subarray(0, before.length).equals(before)) return undefined;
  const header = now.subarray(0, now.indexOf(LINE_END) + 1);
  const start = before.lastIndexOf(LINE_END, before.length - OVERLAP_BYTES) + 1;
  const knownLines = before.subarray(start).filter((byte) => byte === LINE_END).length;
  return { bytes: Buffer.concat([header, now.subarray(start)]), knownLines };
}

/** A table with the new rows of its tail. @returns undefined if only a reading of the whole text can tell */
export function withTail(table: OwnTable, tail: OwnTable, knownLines: number): OwnTable | undefined {
  const first = table.timeMs.length - knownLines;
  const overlaps = (old: Float64Array, added: Float64Array): boolean =>
    old.subarray(first).every((value, at) => Object.is(value, added[at]));
  const joined = (old: Float64Array, added: Float64Array): Float64Array => {
    const all = new Float64Array(first + added.length);
    all.set(old);
    all.set(added, first);
    return all;
  };
  if (first < 0 || !overlaps(table.timeMs, tail.timeMs) || !overlaps(table.textKnownMs, tail.textKnownMs))
    return undefined;
  // The first date among times changes what is said of the file, and only all of it tells whether that is one.
  if (table.hasTimesOfDay === true && tail.hasTimesOfDay !== true) return undefined;
  if (table.textSymbols?.column !== tail.textSymbols?.column) return undefined;

  const columns = new Map<string, OwnTableColumn>();
  // Most columns share their times.
  const joinedTimes = new Map<Float64Array, Float64Array>();
  for (const [name, column] of table.columns) {
    const { values, fault } = column;
    const added = tail.columns.get(name);
    if (added === undefined || !overlaps(values, added.values)) return undefined;
    if (!overlaps(column.knownMs, added.knownMs)) return undefined;
    const knownMs = joinedTimes.get(column.knownMs) ?? joined(column.knownMs, added.knownMs);
    joinedTimes.set(column.knownMs, knownMs);
    // A new fault needs its true line.
    if (fault === undefined && added.fault !== undefined) return undefined;
    if (column.textFault === undefined && added.textFault !== undefined) return undefined;
    const texts = joinedTexts(column, added, first);
    if (texts === undefined) return undefined;
    columns.set(name, { ...column, ...texts, knownMs, values: joined(values, added.values) });
  }

  const markets = new Map(table.markets);
  for (const [key, market] of tail.markets) {
    const { symbol = market.symbol, rows = [] } = markets.get(key) ?? {};
    const added = market.rows.filter((row) => row >= knownLines);
    // A second value for a time before the tail may be a conflict.
    const times = new Set(added.map((row) => tail.timeMs[row]));
    if (rows.some((row) => row < first && times.has(table.timeMs[row]))) return undefined;
    markets.set(key, { symbol, rows: rows.concat(added.map((row) => first + row)) });
  }
  return {
    ...table,
    columns,
    markets,
    textSymbols: table.textSymbols && { ...table.textSymbols, markets: joinedTextMarkets(table, tail, knownLines) },
    timeMs: joined(table.timeMs, tail.timeMs),
    textKnownMs: joined(table.textKnownMs, tail.textKnownMs),
  };
}

function joinedTextMarkets(table: OwnTable, tail: OwnTable, knownLines: number): MarketRows {
  const first = table.timeMs.length - knownLines;
  const markets = new Map(textMarketsOf(table));
  for (const [key, market] of textMarketsOf(tail)) {
    const { symbol = market.symbol, rows = [] } = markets.get(key) ?? {};
    const added = market.rows.filter((row) => row >= knownLines).map((row) => first + row);
    markets.set(key, { symbol, rows: rows.concat(added) });
  }
  return markets;
}

/** @param first the row at which the tail begins @returns undefined if the two differ in a text, as when one spans lines */
function joinedTexts(
  column: TableColumn,
  tail: TableColumn,
  first: number,
): Pick<TableColumn, "texts" | "written"> | undefined {
  let texts = column.texts ?? 0;
  if (texts === 0 && tail.texts === 0) return {};
  const written = new Map(column.written);
  for (const [row, text] of tail.written ?? []) {
    const isText = Number.isNaN(tail.values[row]);
    const isKnownRow = first + row < column.values.length;
    if (isKnownRow && isText && written.get(first + row) !== text) return undefined;
    if (isKnownRow) continue;
    written.set(first + row, text);
    texts += Number(isText);
  }
  return { texts, written };
}
