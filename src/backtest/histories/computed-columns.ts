import { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import { assert } from "../../core/assert.ts";
import type { ColumnOptions } from "../inputs/backtest-columns.ts";
import { closeOfRow } from "../engine/bar-cursor.ts";
import type { RealSeries } from "./real-series.ts";

/** Columns that were computed from another history's prices, as JSON. */
export type ComputedColumns = readonly {
  readonly symbol: string;
  readonly name: string;
  /** A float64 for each candle, in base64. */
  readonly values: string;
}[];

/** Puts the columns in place of the real ones. Each value counts from its candle's close. */
export function replacingColumns(columns: ComputedColumns, all: readonly RealSeries[]): ColumnOptions["moveColumn"] {
  const replacements = new Map<string, AsOfColumn>();
  for (const { symbol, name, values: encoded } of columns) {
    const series = all.find(({ terms }) => terms.bars.symbol === symbol);
    const values = new Float64Array(new Uint8Array(Buffer.from(encoded, "base64")).buffer);
    assert(series?.count === values.length, "a computed column has a value for each candle");
    const { rows, terms } = series;
    const knownMs = rows.openMs.map((_, row) => closeOfRow(rows, row, terms.bars.intervalMs));
    const column = new AsOfColumn();
    column.add({ timeMs: rows.openMs, knownMs, values });
    replacements.set(JSON.stringify([symbol, name]), column);
  }
  return (real, symbol, name) => replacements.get(JSON.stringify([symbol, name])) ?? real;
}
