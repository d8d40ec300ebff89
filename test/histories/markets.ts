import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { RandomStream } from "../../src/core/random.ts";
import type { MadeUpBar } from "../../src/testing/made-up-market.ts";

// Markets of 4h bars, none of which is made by mirroring candles. Each bar is four hourly steps, so its wicks were traded.

const STEPS = 4;
const STEPS_A_YEAR = 8_760;
const SIGMA = 0.006;
/** About this share of all bars follow a sharp fall within three. */
const REBOUND_SHARE = 0.025;

/** Gives hourly returns whose mean is zero, whatever came before. */
export type Noise = (random: RandomStream) => () => number;

export const NOISES = {
  walk: (random) => () => random.normal(0, SIGMA),
  /** Student's t with four degrees of freedom, and a variance that falls raise more than rises do. */
  clusters: (random) => {
    let variance = SIGMA ** 2;
    return () => {
      const drawn = random.normal(0, Math.sqrt(variance / (random.exponential(1) + random.exponential(1))));
      const shock = Math.max(-0.2, Math.min(0.2, drawn));
      variance = 0.01 * SIGMA ** 2 + (shock < 0 ? 0.06 : 0.02) * shock ** 2 + 0.95 * variance;
      return shock;
    };
  },
  /** Calm and wild spells, and a slow climb that pays for a fall of 5% about every three weeks. */
  crashes: (random) => {
    let isWild = false;
    return () => {
      if (random.chance(isWild ? 0.006 : 0.002)) isWild = !isWild;
      return random.normal(0.05 * 0.002, SIGMA * (isWild ? 1.5 : 0.6)) - (random.chance(0.002) ? 0.05 : 0);
    };
  },
} satisfies Record<string, Noise>;

/** Real returns, less their mean, drawn one by one. */
export function shuffled(returns: readonly number[]): Noise {
  const mean = returns.reduce((sum, each) => sum + each) / returns.length;
  return (random) => () => returns[random.integer(0, returns.length - 1)] - mean;
}

const lastTen = (bars: readonly MadeUpBar[]): number =>
  Math.sign((bars.at(-1)?.close ?? 0) - (bars.at(-10)?.open ?? NaN)) || 0;
/** Where the next bar leans. The mean square of each is about 1. */
const SIGNALS = {
  momentum: lastTen,
  reversion: (bars: readonly MadeUpBar[]) => -lastTen(bars),
  rebound: (bars: readonly MadeUpBar[]) =>
    bars.slice(-3).some(({ open, close }) => close < 0.965 * open) ? 1 / Math.sqrt(REBOUND_SHARE) : 0,
};

interface Recipe {
  readonly seed: number;
  readonly count?: number;
  readonly noise?: Noise;
  /** The expected return in a year. */
  readonly drift?: number;
  readonly edge?: keyof typeof SIGNALS;
  /** About the yearly Sharpe ratio of a trader who knows the edge. */
  readonly sharpe?: number;
}

export function marketOf(recipe: Recipe): MadeUpBar[] {
  const { seed, count = 2_000, noise = NOISES.clusters, drift = 0, edge = "momentum", sharpe = 0 } = recipe;
  const next = noise(RandomStream.named(seed, "families", "market"));
  const bars: MadeUpBar[] = [];
  let price = 100;
  for (let at = 0; at < count; at++) {
    const lean = drift / STEPS_A_YEAR + (SIGNALS[edge](bars) * sharpe * SIGMA) / Math.sqrt(STEPS_A_YEAR);
    const path = [price];
    for (let step = 0; step < STEPS; step++) path.push(Number((path[step] * (1 + lean + next())).toFixed(4)));
    price = path[STEPS];
    const time = Date.UTC(2021, 0) + at * STEPS * HOUR_MS;
    bars.push({ time, open: path[0], high: Math.max(...path), low: Math.min(...path), close: price, volume: 1e7 });
  }
  return bars;
}
