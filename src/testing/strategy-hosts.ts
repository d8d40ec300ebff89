import { defineAgent } from "../agents/define-agent.ts";
import type { AgentFactory } from "../agents/port.ts";
import { HOUR_MS } from "../core/bar-interval.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest/run-backtest.ts";
import { runBacktest } from "../backtest/run-backtest.ts";
import { parseScenario } from "../world/scenario/parse.ts";
import { World } from "../world/world.ts";
import { barsOf } from "./scripted-backtest.ts";

export const BAR_MS = 4_000;
export const START_MS = Date.UTC(2024, 1, 29) + 9 * HOUR_MS;

/** Closes by symbol. A bar opens at the close before it, and jumps to its own halfway. The first `past` lie before the start. */
export interface Prices {
  readonly closes: Readonly<Record<string, readonly number[]>>;
  readonly past: number;
  readonly minNotional?: number;
  /** Of each candle. */
  readonly volume?: number;
}

/** Opening time, open, high, low, close and volume. */
export function candlesOf(
  { closes, past, volume = 2 }: Prices,
  symbol: string,
): [number, number, number, number, number, number][] {
  return closes[symbol].map((close, at) => {
    const open = closes[symbol][Math.max(0, at - 1)];
    return [START_MS + (at - past) * BAR_MS, open, Math.max(open, close), Math.min(open, close), close, volume];
  });
}

export function priceAt({ closes, past }: Prices, symbol: string, runMs: number): number {
  return closes[symbol][Math.max(0, Math.min(closes[symbol].length - 1, past + Math.floor(runMs / BAR_MS - 0.5)))];
}

/** Until the last close has been handled. */
export function lengthMsOf({ closes, past }: Prices): number {
  return (Object.values(closes)[0].length - past + 0.4) * BAR_MS;
}

/** The head of a scenario with whole shares. */
export function marketText({ closes, minNotional }: Prices, venue = ""): string {
  const least = minNotional === undefined ? "" : `, minNotional: ${minNotional}`;
  const instruments = Object.keys(closes).map(
    (symbol) => `{ symbol: ${symbol}, base: ${symbol}, quote: USD, tick: 0.001, lot: 1${least} }`,
  );
  return `version: 1\nname: bars\ndate: 2024-02-29\nstart: "09:00"\nduration: 1h
venues: [{ name: X, fees: { makerBps: 0, takerBps: 0 }, instruments: [${instruments.join(", ")}], ${venue} }]\n`;
}

/** With 100,000 and no fees, like the other hosts. */
export function inBacktest(
  agent: AgentFactory,
  prices: Prices,
  options: Partial<BacktestOptions> = {},
): BacktestRecord {
  const [bars, ...others] = Object.keys(prices.closes).map((symbol) => {
    const candles = candlesOf(prices, symbol);
    return Object.assign(
      barsOf(
        candles.map((row) => row.slice(1)),
        BAR_MS,
        candles[0][0],
      ),
      { symbol },
    );
  });
  const terms = { cash: 100_000, fee: 0, slippage: 0, tick: "0.001", lot: "1", volumeShare: 0, intervalMs: BAR_MS };
  return runBacktest({
    agent,
    bars,
    others,
    fromMs: START_MS,
    minNotional: prices.minNotional?.toString(),
    ...terms,
    ...options,
  });
}

/** On a desk at a matching engine, where a dealer quotes a tick around the prices and trades at them with a partner. */
export function inSimulation(
  agent: AgentFactory,
  prices: Prices,
  { limits = {} }: Partial<BacktestOptions> = {},
): World {
  const dealer = defineAgent(({ market, number }) => ({
    onStart: (self) => void self.setTimer(NS_PER_MILLISECOND),
    onTimer(self) {
      self.setTimer((BAR_MS / 2) * NS_PER_MILLISECOND);
      const price = priceAt(prices, market.symbol, self.nowNs / NS_PER_MILLISECOND);
      self.cancelAll(market);
      if (number === 1) {
        self.submit(market, { side: "buy", qty: 1e5, price: price - 0.001 });
        self.submit(market, { side: "sell", qty: 1e5, price: price + 0.001 });
      }
      self.submit(market, {
        side: number === 1 ? "buy" : "sell",
        qty: Math.ceil((prices.minNotional ?? 1) / price),
        price,
      });
    },
  }));
  const credit = Object.keys(prices.closes)
    .map((symbol) => `${symbol}: 1000000`)
    .join(", ");
  const ofDesk = Object.entries(limits).map(([limit, value]) => ({ scope: "portfolio", limit, value }));
  const scenario = parseScenario(
    `${marketText(prices)}desks: [{ name: alpha, cash: { USD: 100000 }, credit: { ${credit} }, limits: ${JSON.stringify(ofDesk)} }]
agents:
  - { name: mine, file: agent, desk: alpha, barInterval: 4s }
${Object.keys(prices.closes)
  .map(
    (symbol) =>
      `  - { name: at${symbol}, file: dealer, symbol: ${symbol}, count: 2, account: { cash: 1000000000, inventory: 1000000 } }`,
  )
  .join("\n")}`,
    "bars.yaml",
  );
  const world = new World(scenario, {
    journal: discardingJournal,
    factories: new Map(Object.entries({ agent, dealer })),
  });
  world.kernel.run(Math.round(lengthMsOf(prices)) * NS_PER_MILLISECOND);
  return world;
}
