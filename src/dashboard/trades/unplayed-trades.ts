import type { Trades, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import { hasFile } from "../../results/kinds/run-files.ts";
import { endOfTables } from "../backtest/stored-end.ts";
import { allTrades } from "./stored-trades.ts";

/** The trades and the profit of a simulation that cannot be replayed, without candles. Undefined if it has stored none. */
export function unplayedTrades(folder: string): TradeSource | undefined {
  if (!hasFile(folder, "trades.csv")) return undefined;
  let trades: Trades | undefined;
  return {
    trades: () => (trades ??= tradesIn(folder)),
    chart: ({ exits = [] }) => ({ candles: [], exits, fills: [], isCut: false }),
  };
}

function tradesIn(folder: string): Trades {
  const { run, history } = endOfTables(folder);
  const originMs = Math.round(run.startNs / 1e6);
  const startingEquity = history.points.at(0)?.equity[0] ?? 0;
  const curve = history.points.map(({ timeNs, equity }) => [timeNs / 1e6, (equity[0] ?? 0) - startingEquity] as const);
  return { ...allTrades(folder, originMs), originMs, curve, problems: [] };
}
