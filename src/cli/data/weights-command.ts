import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadData } from "../../backtest/inputs/backtest-data.ts";
import { placeWeights, type WeightTimes } from "../../backtest/inputs/weight-rows.ts";
import { ExitCode } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { type BacktestFlags, requestOfFlags } from "../backtest/backtest-options.ts";
import { createTerminal } from "../shell/terminal.ts";

/**
 * `tradeswarm data weights`, by which the Python package learns to which rows of a table finished weights go. It reads
 * `times.json` in the folder, and writes the time of a row for each to `rows.f64`, in milliseconds as float64.
 * @returns the exit code
 */
export async function weightsCommand(options: BacktestFlags & { readonly out: string }): Promise<number> {
  const { sources, settings } = await requestOfFlags("", options);
  const { bars, others } = await loadData(sources);
  const series = [bars, ...others];
  const times = JSON.parse(boundedFile(join(options.out, "times.json"), BytesMax.state).toString()) as WeightTimes;
  const { rowsMs, ...said } = placeWeights(times, { series, settings, reading: sources.reading });
  writeFileSync(join(options.out, "rows.f64"), rowsMs);
  createTerminal({}).outJson({ symbols: series.map(({ symbol }) => symbol), ...said });
  return ExitCode.ok;
}
