// Daily markets and columns on which a premise of the luck test fails, or only seems to.
import { DAY_MS } from "../../src/core/bar-interval.ts";
import { RandomStream } from "../../src/core/random.ts";
import { deviation, mean, sum } from "../../src/core/statistics/descriptive.ts";
import type { MadeUpBar } from "../../src/testing/made-up-market.ts";

const DAYS = 730;

/** Normal draws, each of which keeps the share `memory` of the one before. */
export function noiseOf(seed: number, name: string, size: number, memory = 0): number[] {
  const random = RandomStream.named(seed, "premises", name);
  let level = 0;
  return Array.from({ length: DAYS }, () => (level = memory * level + random.normal(0, size)));
}

/** The logarithms of a random walk's prices. */
export function walkOf(seed: number, size = 0.02): number[] {
  return noiseOf(seed, "walk", size, 1);
}

/** Added to a path, it puts each close on the bid or the ask. */
export function bounceOf(seed: number, spread: number): number[] {
  return noiseOf(seed, "side", 1).map((draw) => (Math.sign(draw) * spread) / 2);
}

/** Candles from the sum of paths in logarithms. Each opens at the last close. */
export function candlesOf(...paths: number[][]): MadeUpBar[] {
  const closes = paths[0].map((_, day) => Number((100 * Math.exp(sum(paths.map((path) => path[day])))).toFixed(3)));
  return closes.map((close, day) => {
    const open = closes[Math.max(0, day - 1)];
    const time = Date.UTC(2021, 0) + day * DAY_MS;
    return { time, open, high: Math.max(open, close), low: Math.min(open, close), close, volume: 1e9 + 0.001 };
  });
}

type Column = (closes: number[], seed: number) => number[];

function rolling(length: number, compute: (window: number[], close: number) => number): Column {
  return (closes) => closes.map((close, day) => compute(closes.slice(Math.max(0, day + 1 - length), day + 1), close));
}

export const COMPUTED_COLUMNS = {
  average: rolling(50, mean),
  "long average": rolling(200, mean),
  "average in logarithms": rolling(50, (window) => Math.log(mean(window))),
  "average in other units": rolling(50, (window) => 1_000 * mean(window)),
  "late average": rolling(50, (window) => mean(window.slice(0, 45))),
  "weekly average": (closes, seed) => rolling(50, mean)(closes, seed).map((_, day, all) => all[day - (day % 7)]),
  band: rolling(20, (window) => mean(window) + 2 * (deviation(window) || 0)),
  high: rolling(55, (window) => Math.max(...window)),
  "low in logarithms": rolling(20, (window) => Math.log(Math.min(...window))),
  "anchored VWAP": (closes, seed) => {
    const volumes = noiseOf(seed, "volume", 0.5).map((draw) => Math.exp(draw));
    const turnovers = closes.map((close, day) => close * volumes[day]);
    return closes.map((_, day) => sum(turnovers.slice(0, day + 1)) / sum(volumes.slice(0, day + 1)));
  },
  "ratio to the average": rolling(50, (window, close) => close / mean(window)),
  "z-score": rolling(20, (window, close) => (close - mean(window)) / deviation(window) || 0),
  momentum: rolling(90, (window, close) => close / window[0] - 1),
  flag: rolling(20, (window, close) => Number(close > mean(window))),
} satisfies Record<string, Column>;

export const OUTSIDE_COLUMNS = {
  mood: (_, seed) => noiseOf(seed, "mood", 1, 0.9),
  "unrelated index at the price's level": (_, seed) =>
    noiseOf(seed, "index", 0.02, 1).map((log) => 100 * Math.exp(log)),
  season: (closes) => closes.map((_, day) => 100 + 20 * Math.sin(day / 58)),
  "mood that reacts to the price": (closes, seed) => {
    let mood = 0;
    const moves = closes.map((close, day) => close / closes[Math.max(0, day - 1)] - 1);
    return noiseOf(seed, "mood", 0.02).map((news, day) => (mood = 0.96 * mood + news + moves[day]));
  },
} satisfies Record<string, Column>;

export function withColumn(candles: MadeUpBar[], column: Column, seed: number, name = "x"): MadeUpBar[] {
  const closes = candles.map(({ close }) => close);
  const values = column(closes, seed);
  return candles.map((candle, day) => ({ ...candle, [name]: values[day] }));
}
