import { defineAgent } from "../../src/agents/define-agent.ts";
import { RandomStream } from "../../src/core/random.ts";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import { barsOfArrays } from "../../src/data/series/bars-of-arrays.ts";
import { sessionDays } from "./candles.ts";

/** As in peers.py. */
export const [CASH, FEE] = [1_000_000, 0.001];
/** Coarse, so that prices often only touch an order's, and exact in binary. */
const TICK = 0.25;
const BARS = 420;

export type Candle = Readonly<Record<"time" | "open" | "high" | "low" | "close", number>>;

/** An entry that is sent at the close of bar `at`. At the close of bar `until`, what is left of it is canceled or closed. */
export interface Plan {
  readonly at: number;
  readonly until: number;
  /** Negative to go short. */
  readonly qty: number;
  readonly type: "market" | "limit" | "stop";
  readonly price: number;
  readonly stop: number | null;
  readonly target: number | null;
}

export interface Trial {
  readonly seed: number;
  readonly candles: readonly Candle[];
  /** They never overlap, so one difference causes no others. */
  readonly plans: readonly Plan[];
}

export type Trade = readonly [entryBar: number, entryPrice: number, exitBar: number, exitPrice: number, profit: number];

/** Daily bars for an even seed, and sessions of seven hours for an odd one. Each session opens with a gap. */
export function randomTrial(seed: number): Trial {
  const random = RandomStream.named(seed, "bench", "trades");
  const ticks = (least: number, most: number): number => TICK * random.integer(least, most);
  const hours = seed % 2 === 0 ? [0] : [14, 15, 16, 17, 18, 19, 20];
  let close = 500;
  const candles = sessionDays(BARS / hours.length).flatMap((dayMs) =>
    hours.map((hour, index) => {
      const open = close + (index === 0 ? ticks(-12, 12) : ticks(-3, 3));
      close = open + ticks(-8, 8);
      return {
        time: dayMs + hour * HOUR_MS,
        open,
        high: Math.max(open, close) + ticks(0, 6),
        low: Math.min(open, close) - ticks(0, 6),
        close,
      };
    }),
  );
  const plans: Plan[] = [];
  for (let at = 2; at < BARS - 12; at = plans[plans.length - 1].until + random.integer(1, 3)) {
    const sign = random.integer(0, 1) * 2 - 1;
    const type = (["market", "limit", "stop"] as const)[random.integer(0, 2)];
    const price = candles[at].close + sign * { market: 0, limit: -1, stop: 1 }[type] * ticks(1, 10);
    const [stop, target] = [-sign, sign].map((side) =>
      random.integer(0, 2) === 0 ? null : price + side * ticks(2, 30),
    );
    plans.push({ at, until: at + random.integer(1, 9), qty: sign * random.integer(1, 100), type, price, stop, target });
  }
  return { seed, candles, plans };
}

export function ownTrades({ candles, plans }: Trial): Trade[] {
  const agent = defineAgent(({ market }) => {
    let bar = -1;
    return {
      onBar(self) {
        bar++;
        const plan = plans.find(({ at, until }) => at === bar || until === bar);
        if (plan === undefined) return;
        const { qty, type, price, stop, target } = plan;
        if (plan.until === bar) {
          if (self.position(market) === 0) self.cancelAll(market);
          else self.close(market);
          return;
        }
        const exits = { ...(stop !== null && { stopPrice: stop }), ...(target !== null && { profitPrice: target }) };
        const entry = {
          market: { orderType: "market" },
          limit: { orderType: "limit", price },
          stop: { orderType: "stop", triggerPrice: price },
        } as const;
        self.submit(market, {
          side: qty > 0 ? "buy" : "sell",
          qty: Math.abs(qty),
          ...entry[type],
          ...((stop ?? target) !== null && { exits }),
        });
      },
    };
  });
  const barAt = (ms: number): number => candles.findLastIndex(({ time }) => time <= ms);
  const { trades, openTrades } = runBacktest({ agent, bars: barsOfArrays("ACME", candles), cash: CASH, fee: FEE });
  return [...trades, ...openTrades].map((trade) => [
    barAt(trade.entryMs),
    trade.entryPrice,
    barAt(trade.exitMs),
    trade.exitPrice,
    trade.profit,
  ]);
}
