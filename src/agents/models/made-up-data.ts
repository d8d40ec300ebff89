/** The data on which a model's features are tried. Model files hold the results, so these series must never change. */

import { exp } from "../../core/portable-math.ts";
import { RandomStream } from "../../core/random.ts";
import { createInstrument } from "../../model/instrument.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import type { ColumnRequest, KnownValue, OwnColumn } from "../strategy/own-column.ts";

/** So many bars pass through all conditions once. */
export const CYCLE_BARS = 6_000;
const REGIME_BARS = 100;
const VOLATILITIES = [0.003, 0.01, 0.0005, 0.04];
const COLUMN_SCALES = [1, 50, 0.01, 1e4, 3, 1e8];

export function madeUpMarket(symbol: string, index: number): Market {
  const instrument = createInstrument({ symbol, base: "BASE", quote: "QUOTE", tick: "0.01", lot: "0.001" });
  return { symbol, venue: "MADE-UP", instrument, venueActor: 0, index };
}

/** Calm and wild stretches, gaps and idle bars, at prices from 0.001 to a million, so that most thresholds are crossed. */
export function madeUpBars(market: Market): (openMs: number, closeMs: number) => Bar {
  const random = RandomStream.named(1, market.symbol, "made-up bars");
  let close = 100;
  let wander = 0;
  let count = 0;
  return (openMs, closeMs) => {
    const regime = Math.floor(count / REGIME_BARS);
    const volatility = VOLATILITIES[regime % VOLATILITIES.length];
    const level = levelAt((count++ % CYCLE_BARS) / CYCLE_BARS);
    const fundingRate = random.normal(0.0001, volatility / 20);
    const funding = { fundingRate, fundingPaid: count % 4 === 0 ? fundingRate : 0 };
    if (random.chance(0.01))
      return { market, openMs, closeMs, open: close, high: close, low: close, close, volume: 0, ...funding };

    const open = random.chance(0.2) ? close * random.logNormal(0, volatility) : close;
    wander = 0.998 * wander + random.normal(0, random.chance(0.03) ? 4 * volatility : volatility);
    close = 100 * exp(level + wander);
    const high = Math.max(open, close) * exp(random.exponential(volatility / 2));
    const low = Math.min(open, close) / exp(random.exponential(volatility / 2));
    const volume = random.logNormal(regime % 21, 0.8);
    return { market, openMs, closeMs, open, high, low, close, volume, ...funding };
  };
}

/** The log of the price's trend over a cycle: level, up, down and back. */
function levelAt(share: number): number {
  if (share < 0.4) return 0;
  if (share < 0.65) return 38 * (share - 0.4);
  return share < 0.9 ? 9.5 - 84 * (share - 0.65) : -115 * (1 - share);
}

/** Each name and market has its own values, of many sizes and ages. Closes must come in order. */
export function madeUpColumn({ name, market }: ColumnRequest): OwnColumn {
  const random = RandomStream.named(1, `${market.symbol} ${name}`, "made-up column");
  let known: KnownValue | undefined;
  let lastMs = -Infinity;
  let count = 0;
  return {
    at(closeMs) {
      if (closeMs <= lastMs) return known;
      lastMs = closeMs;
      const regime = Math.floor(count++ / REGIME_BARS);
      const isSilent = regime % 13 === 12;
      if (known !== undefined && (isSilent || random.chance(0.3))) return known;
      const value = random.normal(0.3, 1) * COLUMN_SCALES[regime % COLUMN_SCALES.length];
      known = { value: random.chance(0.1) ? Math.round(value) : value, sinceMs: closeMs };
      return known;
    },
  };
}
