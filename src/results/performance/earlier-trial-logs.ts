// Releases up to 0.4.0 named a log of trials after the hash of its data, and did not store the market. Their runs show it.
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { BACKTEST_FILE, hasFile, readRunJson } from "../kinds/run-files.ts";
import { storedTable } from "../kinds/stored-table.ts";
import { shortHash, triedMarket, type TriedMarket } from "./tried-market.ts";

const BACKTEST = z.object({ data: z.array(z.object({ sha256: z.string() })).min(1) });
const RESULT = z.object({ performance: z.object({ sharpe: z.number().nullable() }) });
const SWEEP = z.object({ best: RESULT });

/**
 * @param logs the lines of each log, by its name
 * @returns the markets of those that a stored backtest or sweep belongs to. Damaged runs are passed over.
 */
export function marketsOfEarlierLogs(
  runs: string,
  logs: ReadonlyMap<string, readonly string[]>,
): Map<string, TriedMarket> {
  const markets = new Map<string, TriedMarket>();
  for (const file of globSync(`*/*/{${BACKTEST_FILE},sweep.json}`, { cwd: runs }).sort()) {
    const run = join(runs, dirname(file));
    const isSweep = file.endsWith("sweep.json");
    try {
      const name = isSweep
        ? logOfSweep(run, logs)
        : shortHash(readRunJson(run, BACKTEST_FILE, BACKTEST).data[0].sha256);
      if (name === undefined || !logs.has(name)) continue;
      const { symbols, closes } = marketIn(isSweep ? join(run, "best") : run);
      const known = markets.get(name) ?? { symbols: [], closes: [] };
      markets.set(name, {
        symbols: [...new Set([...known.symbols, ...symbols])],
        closes: [...new Map([...known.closes, ...closes])],
      });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }
  return markets;
}

/** A sweep does not store its data's hash, but its log has the best variant's Sharpe ratio to the last digit. */
function logOfSweep(run: string, logs: ReadonlyMap<string, readonly string[]>): string | undefined {
  const file = "best/performance.json";
  const best = hasFile(run, file) ? readRunJson(run, file, RESULT) : readRunJson(run, "sweep.json", SWEEP).best;
  const { sharpe } = best.performance;
  if (sharpe === null) return undefined;
  return [...logs].find(([, lines]) => lines.some((line) => line.includes(`"sharpe":${sharpe},`)))?.[0];
}

function marketIn(folder: string): TriedMarket {
  const symbols = new Set(storedTable(folder, "fills.csv").flatMap(({ instrument }) => instrument ?? []));
  const rows = storedTable(folder, "equity.csv");
  const timeMs = rows.map(({ time = "" }) => Date.parse(time));
  return triedMarket([...symbols], { timeMs, price: rows.map(({ price = "" }) => Number.parseFloat(price)) });
}
