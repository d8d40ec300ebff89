import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { loadData } from "../../backtest/inputs/backtest-data.ts";
import { requestOfFlags } from "../backtest/backtest-options.ts";
import type { BacktestFlags } from "../backtest/backtest-options.ts";
import { createTerminal } from "../shell/terminal.ts";

/**
 * `tradeswarm data frames`, by which the Python package learns when the candles of a backtest open. Each market gets a file
 * with those times, in milliseconds as float64.
 * @returns the exit code
 */
export async function framesCommand(options: BacktestFlags & { readonly out: string }): Promise<number> {
  const data = await loadData((await requestOfFlags("", options)).sources);
  const series = [data.bars, ...data.others];
  if (series.some(({ kind }) => kind !== "candles"))
    throw new UserError("weights: expected candles, found trades: make candles with tradeswarm data resample");

  const markets = series.map((bars, at) => {
    const file = join(options.out, `${at}.f64`);
    writeFileSync(file, "");
    for (const { openMs } of bars.chunks()) appendFileSync(file, Buffer.from(openMs.slice().buffer));
    return { symbol: bars.symbol, timeZone: bars.timeZone ?? "UTC", file };
  });
  createTerminal({}).outJson(markets);
  return ExitCode.ok;
}
