import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { loadData } from "../../backtest/inputs/backtest-data.ts";
import { isVendorColumn } from "../../data/own/further-table.ts";
import { columnNames, extraNames, loadColumns, marketColumn } from "../../data/own/market-columns.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import { requestOfFlags } from "../backtest/backtest-options.ts";
import type { BacktestFlags } from "../backtest/backtest-options.ts";
import { createTerminal } from "../shell/terminal.ts";

const PRICES = ["open", "high", "low", "close", "volume"] as const;

/**
 * `tradeswarm data frames`, by which the Python package reads candles as a backtest does. Each market gets a file of
 * float64 columns: openings, closes, `PRICES`, and the user's own columns as they were known at each close.
 * @returns the exit code
 */
export async function framesCommand(options: BacktestFlags & { readonly out: string }): Promise<number> {
  const data = await loadData((await requestOfFlags("", options)).sources);
  const series = [data.bars, ...data.others];
  if (series.some(({ kind }) => kind !== "candles"))
    throw new UserError("series: expected candles, found trades: make candles with tradeswarm data resample");
  const sources = series.map(({ source }) => source);
  const names = columnNames(sources).filter((name) => !PRICES.some((price) => price === name.toLowerCase()));
  const extra = extraNames(sources);
  loadColumns(sources, names);

  const markets = series.map((bars, at) => {
    const file = join(options.out, `${at}.f64`);
    const { columns, faults } = writeFrame(file, bars, names);
    const madeByUser = columns.filter((name) => extra.includes(name) || !isVendorColumn(name));
    return { symbol: bars.symbol, timeZone: bars.timeZone ?? "UTC", file, columns, madeByUser, faults };
  });
  createTerminal({}).outJson(markets);
  return ExitCode.ok;
}

/** @returns the own columns that were written, and why the others were not */
function writeFrame(
  file: string,
  bars: SpooledBars,
  names: readonly string[],
): { columns: string[]; faults: string[] } {
  const openMs = wholeColumn(bars, "openMs");
  // Months, and days on which the clocks change, can be shorter than the usual interval.
  const closeMs = openMs.map((ms, row) => Math.min(ms + bars.intervalMs, openMs.at(row + 1) ?? Infinity));
  writeFileSync(file, openMs);
  appendFileSync(file, Buffer.from(closeMs.buffer));
  for (const price of PRICES) appendFileSync(file, Buffer.from(wholeColumn(bars, price).buffer));

  const columns: string[] = [];
  const faults: string[] = [];
  for (const name of names) {
    try {
      const column = marketColumn(bars.source, name);
      appendFileSync(file, Buffer.from(closeMs.map((ms) => column.at(ms)?.value ?? NaN).buffer));
      columns.push(name);
    } catch (error) {
      // A column of text matters only to a function that asks for it.
      if (!(error instanceof UserError)) throw error;
      faults.push(error.message);
    }
  }
  return { columns, faults };
}

function wholeColumn(bars: SpooledBars, name: "openMs" | (typeof PRICES)[number]): Float64Array {
  const values = new Float64Array(bars.count);
  let filled = 0;
  for (const chunk of bars.chunks()) {
    values.set(chunk[name], filled);
    filled += chunk[name].length;
  }
  return values;
}
