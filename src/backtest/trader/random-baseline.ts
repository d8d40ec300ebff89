import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { BarListener } from "../../agents/strategy/strategy-port.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { RandomStream } from "../../core/random.ts";
import type { RoundTrip, TrackRecord } from "../../results/performance/track-record.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { runBacktest } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import { tradedSeries } from "./fit-trader.ts";

/** A trader without skill beats all of them one time in twenty. */
const RANDOM_RUNS = 19;

/** The value to hold from a close on, by the number of that close; negative when short. */
type Plan = Map<number, number>;

/**
 * Makes a record's trades again, each with its value and duration, at random times and to random sides. They pay the same
 * fees, slippage and funding, and have no stops or limits.
 */
export function randomBaselines(
  record: TrackRecord,
  inputs: BacktestInputs,
  settings: BacktestSettings,
): TrackRecord[] {
  const trades = Map.groupBy([...record.trades, ...record.openTrades], ({ instrument }) => instrument);
  const series = tradedSeries(inputs);
  const intervalMs = Math.max(...series.map((bars) => bars.intervalMs));
  return Array.from({ length: RANDOM_RUNS }, (_, run) => {
    const planFor = ({ symbol }: Market): Plan => {
      const bars = series.find((each) => each.symbol === symbol) ?? series[0];
      return planOf(
        trades.get(symbol) ?? [],
        bars,
        intervalMs,
        RandomStream.named(settings.seed, symbol, `baseline ${run}`),
      );
    };
    return runBacktest({
      ...settings,
      ...inputs,
      intervalMs,
      limits: {},
      cast: ({ markets }) => ({ name: "random", markets, universe: undefined, handlers: {} }),
      onAgent: (agent) => {
        const { port } = agent.host;
        port.follow(
          { markets: port.markets, intervalMs, count: 0, sinceMs: undefined },
          follower(agent, port.markets.map(planFor)),
        );
      },
    });
  });
}

function planOf(trades: readonly RoundTrip[], bars: BarFacts, intervalMs: number, random: RandomStream): Plan {
  const closes = Math.floor((bars.count * bars.intervalMs) / intervalMs) - 2;
  const closesPerMs = closes / (bars.lastMs - bars.firstMs);
  const drawn = trades
    .map(({ entryMs, exitMs, qty, entryPrice, pointValue = 1 }) => ({
      place: random.uniform(),
      length: Math.max(1, Math.round((exitMs - entryMs) * closesPerMs)),
      value: (random.chance(0.5) ? 1 : -1) * qty * entryPrice * pointValue,
    }))
    .sort((a, b) => a.place - b.place);
  const idle = Math.max(
    0,
    drawn.reduce((left, { length }) => left - length, closes),
  );
  const plan: Plan = new Map();
  let held = 0;
  for (const { place, length, value } of drawn) {
    const entry = held + Math.floor(place * idle);
    plan.set(entry, value).set(entry + length, 0);
    held += length;
  }
  return plan;
}

function follower(agent: HostedAgent, plans: readonly Plan[]): BarListener {
  const { port } = agent.host;
  const closes = plans.map(() => 0);
  return {
    onPast: () => undefined,
    onBars: (bars) => {
      for (const { market, close } of bars) {
        const at = port.markets.indexOf(market);
        const value = plans[at].get(closes[at]++);
        if (value === undefined) continue;
        agent.close(market);
        if (value === 0 || close === 0) continue;
        const { lot, multiplier = 1 } = market.instrument;
        const qtyLots = Math.max(
          1,
          Math.round(Math.abs(value / (close * multiplier * port.rate(market))) * stepsPerUnit(lot)),
        );
        agent.submit(market, { side: value > 0 ? "buy" : "sell", orderType: "market", qtyLots });
      }
    },
  };
}
