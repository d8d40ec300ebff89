// One strategy on several symbols, with 10,000 of its own, in a backtest and on a live desk whose account has ten times as much.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { AgentFactory, RunningAgent } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import type { BacktestOptions, BacktestRecord } from "../../src/backtest/run-backtest.ts";
import { withSharesNamed } from "../../src/desk/model/limits.ts";
import { CandleDesk, type CandleDeskOptions } from "../../src/testing/desk/candle-desk.ts";
import { BAR_MS, inBacktest, type Prices, START_MS } from "../../src/testing/strategy-hosts.ts";
import { closeOf, failuresOf } from "./script.ts";

export const CASH = 10_000;

/** Called for each symbol at each close; the first after the start is 1. */
export type Decide = (agent: RunningAgent, symbol: string, close: number) => unknown;

export interface Setup {
  readonly prices: Prices;
  readonly handler: "onBar" | "onBars";
  readonly limits?: Readonly<Record<string, number | string | boolean>>;
  readonly leverage?: number;
}

/** By symbol: what was traded and in which bar, such as `1: buy 400`. */
export type Trades = Record<string, string[]>;

export function strategyOf(decide: Decide, handler: Setup["handler"]): AgentFactory {
  const create = defineAgent(() =>
    handler === "onBar"
      ? { onBar: (agent, { market, closeMs }) => void decide(agent, market.symbol, closeOf(closeMs)) }
      : {
          onBars(agent, bars) {
            for (const { market, closeMs } of bars) decide(agent, market.symbol, closeOf(closeMs));
          },
        },
  );
  return onBarsOf(create, {});
}

export function backtestOf(decide: Decide, setup: Setup, options: Partial<BacktestOptions> = {}): BacktestRecord {
  const { prices, handler, limits = {}, leverage } = setup;
  return inBacktest(strategyOf(decide, handler), prices, { cash: CASH, limits, leverage, ...options });
}

export function deskOf(decide: Decide, setup: Setup, options: CandleDeskOptions = {}): CandleDesk {
  const { prices, handler, limits = {}, leverage = 1 } = setup;
  const ownLimits = Object.entries(withSharesNamed(limits)).map(([limit, value]) => ({
    scope: "strategy",
    of: "mine",
    limit,
    value,
  }));
  const copies = Object.keys(prices.closes).map((symbol) => `name: mine.${symbol}, symbol: ${symbol}, strategy: mine`);
  return new CandleDesk(strategyOf(decide, handler), prices, {
    agents: handler === "onBar" ? copies : undefined,
    group: `leverage: ${leverage}`,
    desk: `budget: ${CASH}, strategies: [{ name: mine, budget: ${CASH} }], limits: ${JSON.stringify(ownLimits)}`,
    ...options,
  }).start();
}

export function tradesOfBacktest({ fills }: BacktestRecord): Trades {
  const trades: Trades = {};
  for (const { instrument, timeMs, side, qty } of fills)
    (trades[instrument] ??= []).push(`${Math.floor((timeMs - START_MS) / BAR_MS)}: ${side} ${qty}`);
  return trades;
}

/** @throws the strategy's first error */
export function tradesOfDesk(rig: CandleDesk): Trades {
  const [failure] = failuresOf(rig);
  if (failure !== undefined) throw new Error(failure);
  const bySymbol = rig.trades.map((trades, at) => [rig.desk.options.markets[at].symbol, trades] as const);
  return Object.fromEntries(bySymbol.filter(([, trades]) => trades.length > 0));
}

export const HOSTS = {
  backtest: (decide: Decide, setup: Setup): Trades => tradesOfBacktest(backtestOf(decide, setup)),
  spot: (decide: Decide, setup: Setup): Trades => tradesOfDesk(deskOf(decide, setup, { kind: "spot" }).runTo()),
  contracts: (decide: Decide, setup: Setup): Trades =>
    tradesOfDesk(deskOf(decide, setup, { kind: "contract" }).runTo()),
};
