// Roll's estimate of the spread: closes that fall on the bid or the ask give successive returns a covariance of -(spread / 2)².
import { ln } from "../../core/portable-math.ts";
import { mean } from "../../core/statistics/descriptive.ts";
import type { RealSeries } from "../histories/real-series.ts";

/** In standard errors. */
const SIGNIFICANCE = 2;
/** A bounce is over after one candle. True reversion goes on in so many more. */
const LATER_LAGS = 3;
/** Openings are trades of their own if at least this share of them differs from the last close. */
const GAPPED_SHARE_MIN = 0.2;

/** A number for each candle of one market. */
interface Timed {
  readonly openMs: Float64Array;
  readonly values: Float64Array;
}

/** By symbol, as a fraction of the price. A market whose closes do not bounce is left out. */
export function estimateSpreads(all: readonly RealSeries[], fromMs: number): Map<string, number> {
  const usable = all.filter((series) => series.lift === 0 && series.count - series.rowFrom(fromMs) > LATER_LAGS);
  const returns = usable.map((series) => returnsOf(series, fromMs));
  const alone = bouncesOf(returns);
  // Large moves that all markets share can hide a bounce, which a hedged trade still collects.
  const hedged = usable.length > 1 ? bouncesOf(withoutCommonMove(returns)) : [0];
  const spreads = new Map<string, number>();
  for (const [at, series] of usable.entries()) {
    const spread = Math.min(2 * Math.sqrt(alone[at] || hedged[at]), widestSpread(series, fromMs));
    if (spread > 0) spreads.set(series.terms.bars.symbol, spread);
  }
  return spreads;
}

function returnsOf(series: RealSeries, fromMs: number): Timed {
  const first = series.rowFrom(fromMs);
  const openMs = series.rows.openMs.subarray(first);
  const returns = openMs.map((_, at) => ln(1 + series.returnOf(first + at)));
  const drift = meanOf(returns);
  return { openMs, values: returns.map((value) => value - drift) };
}

/** Each market's half spread, squared. It is 0 unless it is significant in that market or in all together. */
function bouncesOf(markets: readonly Timed[]): number[] {
  const reversals = markets.map(({ openMs, values }) => ({ openMs, values: promptReversals(values) }));
  const isCommon = significanceOf(Float64Array.from(sumsByTime(reversals).values())) >= SIGNIFICANCE;
  // Among many markets, chance alone takes some beyond the usual line. This one is as hard to pass for any of them.
  const ownSignificance = Math.sqrt(SIGNIFICANCE * SIGNIFICANCE + 2 * ln(markets.length));
  return reversals.map(({ values }) =>
    isCommon || significanceOf(values) >= ownSignificance ? Math.max(0, meanOf(values)) : 0,
  );
}

/** Minus the product of each return and the one before, less what slower reversion explains. */
function promptReversals(returns: Float64Array): Float64Array {
  const later = returns.map((value, at) => {
    let earlier = 0;
    for (let lag = 2; lag <= Math.min(at, 1 + LATER_LAGS); lag++) earlier += returns[at - lag];
    return -value * earlier;
  });
  // Reversion that halves with each candle is about as strong in the first as in the later ones together.
  const weight = significanceOf(later) >= SIGNIFICANCE ? 1 : 1 / LATER_LAGS;
  const reversion = weight * Math.max(0, meanOf(later));
  return returns.map((value, at) => (at === 0 ? 0 : -value * returns[at - 1] - reversion));
}

/** The rest of each return, scaled so that a bounce keeps its size. */
function withoutCommonMove(markets: readonly Timed[]): Timed[] {
  const sums = sumsByTime(markets);
  const counts = sumsByTime(markets.map(({ openMs }) => ({ openMs, values: openMs.map(() => 1) })));
  return markets.map(({ openMs, values }) => {
    const rests = openMs.map((ms, at) => {
      const count = counts.get(ms) ?? 1;
      return count === 1 ? 0 : (values[at] - (sums.get(ms) ?? 0) / count) * Math.sqrt(count / (count - 1));
    });
    return { openMs, values: rests };
  });
}

/** Every second opening is on the other side than the last close, so small gaps prove a narrow spread. */
function widestSpread(series: RealSeries, fromMs: number): number {
  const squares = series.gaps.subarray(series.rowFrom(fromMs)).map((gap) => (gap - 1) * (gap - 1));
  const gapped = squares.filter((square) => square > 0).length;
  return gapped < GAPPED_SHARE_MIN * squares.length ? Infinity : Math.sqrt(2 * meanOf(squares));
}

function sumsByTime(markets: readonly Timed[]): Map<number, number> {
  const sums = new Map<number, number>();
  for (const { openMs, values } of markets)
    for (const [at, ms] of openMs.entries()) sums.set(ms, (sums.get(ms) ?? 0) + values[at]);
  return sums;
}

/** How many standard errors the mean is above zero. */
function significanceOf(values: Float64Array): number {
  return meanOf(values) / Math.sqrt(meanOf(values.map((value) => value * value)) / values.length);
}

function meanOf(values: Float64Array): number {
  return mean(Array.from(values));
}
