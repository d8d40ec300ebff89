import { ambiguousColumn, EVERY_MARKET, marketKey, unknownColumn } from "../../agents/own-data/column-names.ts";
import { namesText } from "../../core/names-text.ts";
import { printable } from "../../core/printable.ts";
import type { SeriesRow } from "../../desk/model/entries/own-data-entry.ts";
import type { SeriesName, SeriesReport } from "../../desk-host/own-data/own-data-service.ts";
import type { MarketRows, OwnTable } from "../own/table-types.ts";
import type { SeriesFile } from "./series-file.ts";
import { distinctTexts } from "../../agents/own-data/as-of-texts.ts";
import { cutTextsNote, holdsText, textMarketsOf, textsIn, textSymbolsNotes } from "../own/table-texts.ts";

/** A series' rows from a time on, or what is wrong with it. A file that it does not come from may be broken. */
export function findSeries(files: readonly SeriesFile[], series: SeriesName, fromTimeMs = -Infinity): SeriesReport {
  if (series.isText === true) return findTexts(files, series);
  const report = findNumbers(files, series, fromTimeMs);
  const tables = files.flatMap((file) => file.tables);
  return report.fault !== null && holdsText(tables, series.name) ? { ...report, holdsText: true } : report;
}

/** While one file of a column is broken, the texts of the others still come. */
function findTexts(files: readonly SeriesFile[], { name, symbol, horizonMs = -Infinity }: SeriesName): SeriesReport {
  const holders = files.filter(({ tables }) => tables.some(({ columns }) => columns.has(name)));
  // A column that no file has is missing in the same words as one of numbers.
  if (holders.length === 0) return findNumbers(files, { name, symbol }, Infinity);
  const tables = holders.flatMap((file) => file.tables).filter(({ columns }) => columns.has(name));
  const { rows, cut, fault } = textsIn(tables, { name, symbols: [symbol], afterMs: horizonMs });
  if (fault !== undefined) return failed(fault);

  const notes = [
    ...holders.flatMap((file) => file.notes),
    ...tables.flatMap((table) => textSymbolsNotes(table)),
    ...tables.flatMap((table) => otherMarketsText(table.place, textMarketsOf(table), symbol)),
  ];
  if (cut.length > 0) notes.push(cutTextsNote(name, distinctTexts(cut).length));
  const problem = holders.find((file) => file.problem !== undefined)?.problem;
  return { rows: [], texts: rows, fault: problem ?? null, notes };
}

function findNumbers(files: readonly SeriesFile[], series: SeriesName, fromTimeMs: number): SeriesReport {
  const { name, symbol } = series;
  const tables = files.flatMap((file) => file.tables.map((table) => ({ file, table, rows: rowsOf(table, series) })));
  const named = tables.filter(({ table }) => table.columns.has(name));
  const holders = named.filter(({ rows }) => rows.length > 0);
  const sound = holders.filter(({ file }) => file.problem === undefined);
  if (sound.length > 1)
    return failed(
      ambiguousColumn(
        name,
        symbol,
        sound.map(({ table }) => table.place),
      ).message,
    );

  const holder = sound.at(0) ?? holders.at(0);
  if (holder !== undefined) {
    const fault = holder.file.problem ?? holder.table.columns.get(name)?.fault;
    if (fault !== undefined) return failed(fault);
    const { timeMs, columns } = holder.table;
    const { values = [], knownMs = [] } = columns.get(name) ?? {};
    const rows = holder.rows
      .filter((row) => timeMs[row] >= fromTimeMs)
      .map((row): SeriesRow => [timeMs[row], knownMs[row], values[row]]);
    return { rows, fault: null, notes: holder.file.notes };
  }

  const faults = [...named.map(({ table }) => table.columns.get(name)?.fault), ...files.map(({ problem }) => problem)];
  const fault = faults.find((each) => each !== undefined);
  if (fault !== undefined) return failed(fault);
  if (named.length === 0)
    return failed(
      unknownColumn(
        name,
        tables.flatMap(({ table }) => Array.from(table.columns.keys())),
      ).message,
    );
  return {
    rows: [],
    fault: null,
    notes: named.flatMap(({ file, table }) => file.notes.concat(otherMarketsText(table.place, table.markets, symbol))),
  };
}

export function failed(fault: string): SeriesReport {
  return { rows: [], fault, notes: [] };
}

/** A market's own rows come last, so that they win over those for every market. */
function rowsOf({ columns, markets }: OwnTable, { name, symbol }: SeriesName): number[] {
  const values = columns.get(name)?.values;
  if (values === undefined) return [];
  const shared = markets.get(EVERY_MARKET)?.rows ?? [];
  return shared.concat(markets.get(marketKey(symbol))?.rows ?? []).filter((row) => Number.isFinite(values[row]));
}

function otherMarketsText(place: string, markets: MarketRows, symbol: string): string[] {
  if (markets.size === 0 || markets.has(EVERY_MARKET) || markets.has(marketKey(symbol))) return [];
  const symbols = Array.from(markets.values(), (market) => market.symbol).sort();
  return [printable(`${place}: has no rows of ${symbol}, only of ${namesText(symbols)}.`)];
}
