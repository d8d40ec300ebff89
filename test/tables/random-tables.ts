// The twins with handlers of random_signals.py and random_weights.py. They share no code with the rule of a table's row.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { PlainExits } from "../../src/agents/new-order.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import type { TradeOptions } from "../../src/agents/strategy/strategy-calls.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { RandomStream } from "../../src/core/random.ts";

const BARS = { warmUp: 3, history: 30 };

export interface SignalSettings {
  readonly seed: number;
  readonly rates: readonly number[];
  readonly size: TradeOptions;
  readonly exits: PlainExits | null;
  readonly in_profit: boolean;
  readonly has_prices: boolean;
  readonly plots: boolean;
}

export function signalSettings(seed: number, barMs: number): SignalSettings {
  const random = RandomStream.named(seed, "tables", "signals");
  const pick = <Item>(...items: Item[]): Item => items[random.integer(0, items.length - 1)];
  const bars = (count: number): `${number}h` => `${(count * barMs) / HOUR_MS}h`;
  const exits = pick<PlainExits | null>(
    null,
    { stopLoss: "3%" },
    { stopLoss: "6%", takeProfit: "4%", trail: "2%", trailAfter: "1%" },
    { holdMax: bars(7) },
    { stopLoss: "20%", takeProfit: { "0": "9%", [bars(4)]: "2%", [bars(9)]: "0%" }, afterFees: true },
    { stopLoss: "5%", targets: [{ at: "1%", share: 0.5, thenStop: "entry" }, { at: "5%" }] },
  );
  const sizes: TradeOptions[] = [{ equity: "100%" }, { equity: "20%" }, { value: 3_000 }, { qty: 40 }];
  const activity = pick(0.02, 0.05, 0.3);
  return {
    seed,
    rates: [2, pick(0, 1), pick(0, 1), 1].map((weight) => weight * activity),
    size: pick(...sizes, ...(exits?.stopLoss === undefined ? [] : [{ risk: "0.3%" } as const])),
    exits,
    in_profit: pick(false, false, true),
    has_prices: pick(false, false, true),
    plots: pick(false, true),
  };
}

export const signalsByHandlers: AgentFactory<never> = onBarsOf(
  defineAgent<SignalSettings>(({ market, parameters }) => ({
    onBar(agent, bar) {
      const { seed, rates, size, in_profit: onlyInProfit, has_prices: hasPrices } = parameters;
      const drawn = (purpose: number): number => chance(bar.openMs, market.symbol, seed, purpose);
      if (parameters.plots) {
        agent.plot("rises", Number(bar.close > (agent.history(market, 2).at(-2)?.close ?? NaN)));
        agent.plot("rate", bar.fundingRate ?? NaN);
        agent.plot("paid", bar.fundingPaid ?? NaN);
      }
      const [wouldBuy, exitLong, enterShort, exitShort] = rates.map((rate, at) => drawn(at) < rate);
      const enterLong = wouldBuy && bar.close >= bar.open;
      if (agent.orders.length > 0) return;

      const { qty, gain } = agent.holding(market);
      if (qty !== 0) {
        const isOver = qty > 0 ? exitLong && !enterLong : exitShort && !enterShort;
        if (!isOver || (onlyInProfit && gain <= 0)) return;
        agent.close(market, { tag: hasPrices && drawn(7) < 0.5 ? "late" : "signal" });
      }

      const side = enterLong ? 1 : -1;
      const exits: Record<string, unknown> = { ...parameters.exits };
      if (hasPrices && drawn(4) < 0.7)
        Object.assign(exits, { stopLoss: undefined, stopPrice: bar.close * (1 - side * 0.0317171) });
      if (hasPrices && drawn(5) < 0.5) {
        const profitPrice = bar.close * (1 + side * 0.0413131);
        Object.assign(exits, { takeProfit: undefined, targets: undefined, profitPrice });
      }
      const order = {
        ...size,
        ...(Object.keys(exits).length > 0 && { exits }),
        ...(hasPrices && drawn(6) < 0.5 && { tag: "early" }),
      };
      if (enterLong && !exitLong && !enterShort) agent.buy(market, order);
      if (enterShort && !exitShort && !enterLong) agent.sell(market, order);
    },
  })),
  BARS,
);

export const weightsByHandlers: AgentFactory<never> = onBarsOf(
  defineAgent<{ seed: number; rate: number; tolerance: number }>(({ parameters }) => ({
    onBars(agent, bars) {
      const [{ openMs }] = bars;
      const { seed, rate, tolerance } = parameters;
      if (chance(openMs, "S9", seed, 0) >= rate) return;
      const rising = bars.filter(({ open, close }) => close > open);
      const weightOf = (symbol: string): number => (Math.floor(8 * chance(openMs, symbol, seed, 1)) - 3) / 20;
      const weights = rising.map(({ market: { symbol } }) => [symbol, weightOf(symbol)] as const);
      if (weights.length > 0) agent.target(Object.fromEntries(weights), { tolerance, late: "trade" });
    },
  })),
  BARS,
);

function chance(openMs: number, symbol: string, seed: number, purpose: number): number {
  const halfHours = Math.floor(openMs / (HOUR_MS / 2));
  const mixed =
    (halfHours * 7919 + Number(symbol.slice(1)) * 104_729 + seed * 1_299_709 + purpose * 15_485_863) % 999_983;
  return ((((mixed * mixed) % 999_983) * mixed) % 999_983) / 999_983;
}
