// The engine's side of python/src/tradeswarm/series/copies.py. The function stays in the notebook that has started this command.
import { appendFileSync, writeFileSync } from "node:fs";
import { addAbortSignal } from "node:stream";
import { withAllRows } from "../../backtest/engine/bar-cursor.ts";
import type { History } from "../../backtest/histories/other-history.ts";
import { type SeriesAnswer, SeriesSupply } from "../../backtest/luck/series-supply.ts";
import { UserError } from "../../core/errors.ts";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";

const QUESTION = "tradeswarm asks for series\n";
const COLUMNS = ["open", "high", "low", "close", "volume"] as const;

/** Writes each history into a file, says so on stderr, and reads a line with its columns from stdin. */
export function openPythonSeries(file: string, signal: AbortSignal): Disposable & { readonly supply: SeriesSupply } {
  const lines = boundedLines(addAbortSignal(signal, process.stdin), BytesMax.state, "the columns of series");
  const supply = new SeriesSupply(async (history) => {
    writeHistory(file, history);
    process.stderr.write(QUESTION);
    const line = await lines.next();
    if (line.done === true) throw new UserError("series: Python has stopped answering");
    return JSON.parse(line.value) as SeriesAnswer;
  });
  return { supply, [Symbol.dispose]: () => void process.stdin.destroy() };
}

/** For each market, a line of JSON and then its columns as float64. */
function writeHistory(file: string, { bars, others = [] }: History): void {
  writeFileSync(file, "");
  for (const market of [bars, ...others]) {
    // Another history is one chunk.
    const [rows] = withAllRows(market).chunks();
    appendFileSync(file, `${JSON.stringify({ symbol: market.symbol, rows: rows.openMs.length })}\n`);
    for (const name of COLUMNS) appendFileSync(file, Buffer.from(rows[name].slice().buffer));
  }
}
