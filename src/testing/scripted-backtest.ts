import { defineAgent } from "../agents/define-agent.ts";
import type { Market } from "../agents/market.ts";
import type { DecimalOrder } from "../agents/new-order.ts";
import type { Fill, OrderEvent, RunningAgent } from "../agents/port.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest/run-backtest.ts";
import { runBacktest } from "../backtest/run-backtest.ts";
import type { Bars } from "../data/bar-types.ts";

/** Open, high, low, close and optionally volume; or one price for all four. */
export type Row = number | readonly number[];

/** What the agent does just before a bar opens. */
export type Step = DecimalOrder | ((agent: RunningAgent, market: Market) => void);

/** Candles of an hour from 1970 on, by default. */
export function barsOf(rows: readonly Row[], intervalMs = 3_600_000, firstMs = 0): Bars {
  const full = rows.map((row) => (typeof row === "number" ? [row, row, row, row] : row));
  const [open, high, low, close, volume] = [0, 1, 2, 3, 4].map((at) =>
    Float64Array.from(full, (row) => row.at(at) ?? 1e6),
  );
  const openMs = Float64Array.from(rows, (_, row) => firstMs + row * intervalMs);
  const facts = { symbol: "TEST", tick: "1", lot: "1", hasVolume: true, sha256: "", defects: [], assumptions: [] };
  const extent = { intervalMs, firstMs, lastMs: firstMs + (rows.length - 1) * intervalMs, count: rows.length };
  return { kind: "candles", ...facts, ...extent, chunks: () => [{ openMs, open, high, low, close, volume }] };
}

/** Takes `script[n]` before bar n, with tick and lot 1 and no fee. @returns also what the agent received, by bar */
export function scriptedBacktest(
  rows: readonly Row[],
  script: readonly (readonly Step[])[],
  options: Partial<BacktestOptions> = {},
): { record: BacktestRecord; events: ((Fill | OrderEvent) & { bar: number })[] } {
  const events: ((Fill | OrderEvent) & { bar: number })[] = [];
  const agent = defineAgent(({ market }) => {
    let bar = -1;
    const act = (self: RunningAgent): void => {
      for (const step of script.at(++bar) ?? []) {
        if (typeof step === "function") step(self, market);
        else self.submit(market, step);
      }
    };
    const note = (_: RunningAgent, event: Fill | OrderEvent): void => void events.push({ ...event, bar });
    return { onStart: act, onBar: act, onFill: note, onOrder: note };
  });
  return {
    record: runBacktest({ agent, bars: barsOf(rows), tick: "1", lot: "1", fee: 0, slippage: 0, ...options }),
    events,
  };
}
