import { ambiguousColumn, EVERY_MARKET, marketKey, unknownColumn } from "../../agents/own-data/column-names.ts";
import { namesText } from "../../core/names-text.ts";
import { printable } from "../../core/printable.ts";
import type { SeriesRow } from "../../desk/model/entries/own-data-entry.ts";
import type { SeriesName, SeriesReport } from "../../trading/own-data/own-data-service.ts";
import type { OwnTable } from "../own/table-types.ts";
import type { SeriesFile } from "./series-file.ts";

/** A series' rows from a time on, or what is wrong with it. A file that it does not come from may be broken. */
export function findSeries(files: readonly SeriesFile[], series: SeriesName, fromTimeMs = -Infinity): SeriesReport {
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
    const { timeMs, knownMs, columns } = holder.table;
    const values = columns.get(name)?.values ?? [];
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
    notes: named.flatMap(({ file, table }) => file.notes.concat(otherMarketsText(table, symbol))),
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

function otherMarketsText({ place, markets }: OwnTable, symbol: string): string[] {
  if (markets.size === 0 || markets.has(EVERY_MARKET) || markets.has(marketKey(symbol))) return [];
  const symbols = Array.from(markets.values(), (market) => market.symbol).sort();
  return [printable(`${place}: has no rows of ${symbol}, only of ${namesText(symbols)}.`)];
}
