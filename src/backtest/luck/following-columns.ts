// Recognises a column that was computed from prices. The copies keep its real values, which do not fit their prices.
import type { OwnColumn } from "../../agents/strategy/own-column.ts";
import { firstFrom } from "../../core/first-from.ts";
import { ln } from "../../core/portable-math.ts";
import { correlation } from "../../core/statistics/descriptive.ts";
import { marketColumn } from "../../data/own/market-columns.ts";
import { closeOfRow } from "../engine/bar-cursor.ts";
import type { RealSeries } from "../histories/real-series.ts";
import { withBareSymbol } from "../venues/venue-names.ts";

/** These two bound the work, however large the data is. */
const MARKETS_MAX = 8;
const STEPS_MAX = 2_000;
const STEPS_MIN = 5;
/** A return enters an average at once, and leaves it up to a year of days later. */
const LAGS_MAX = 370;
const TERMS_MAX = 6;
/** In standard errors. It is high because hundreds of lags are tried. */
const SIGNIFICANCE = 4.5;
/** Past returns explain more of a computed column's changes, and less of an index that only reacts to them. */
const EXPLAINED_MIN = 0.62;
const FLAG_VALUES_MAX = 3;
const LEVEL_CORRELATION = 0.85;
const PRICE_LIKE_FACTOR = 4;
const PRICE_LIKE_CORRELATION = 0.5;
const CHASING_ALWAYS = 0.9;
const CHASING_MOSTLY = 0.7;
const AVERAGE_LENGTHS = [1, 4, 16, 64, 256];

/** The candles at whose close a column had a new value. */
interface Steps {
  readonly openMs: readonly number[];
  /** Of the candle after each. */
  readonly nextOpenMs: readonly number[];
  readonly values: readonly number[];
}

/** The logarithm of a price, at the close of the last candle that opens at or before a time. */
type LogPrice = (openMs: number) => number;

/** Whether a column follows its market's price, another market's, or the ratio of the two. */
export function followsPrices(name: string, all: readonly RealSeries[]): boolean {
  let tested = 0;
  for (const series of all) {
    const { source } = series.terms.bars;
    if (source === undefined) continue;
    const steps = stepsOf(marketColumn(withBareSymbol(source), name), series);
    if (steps.values.length < STEPS_MIN) continue;

    const own = logPriceOf(series);
    const neighbours = all.filter((each) => each !== series).slice(0, MARKETS_MAX);
    const others = neighbours.map((each) => logPriceOf(each));
    const ratios = others.map((other) => (openMs: number) => own(openMs) - other(openMs));
    if ([own, ...others, ...ratios].some((price) => follows(steps, price))) return true;
    if (++tested === MARKETS_MAX) break;
  }
  return false;
}

function stepsOf(column: OwnColumn, { rows, count, terms }: RealSeries): Steps {
  const openMs: number[] = [];
  const nextOpenMs: number[] = [];
  const values: number[] = [];
  for (let row = 0; row < count; row++) {
    const value = column.at(closeOfRow(rows, row, terms.bars.intervalMs))?.value;
    if (value === undefined || value === values.at(-1)) continue;
    openMs.push(rows.openMs[row]);
    nextOpenMs.push(rows.openMs[Math.min(row + 1, count - 1)]);
    values.push(value);
  }
  return {
    openMs: openMs.slice(-STEPS_MAX),
    nextOpenMs: nextOpenMs.slice(-STEPS_MAX),
    values: values.slice(-STEPS_MAX),
  };
}

function logPriceOf(series: RealSeries): LogPrice {
  return (openMs) => ln(series.rows.close[Math.max(0, series.rowFrom(openMs + 1) - 1)] + series.lift);
}

function follows({ openMs, nextOpenMs, values }: Steps, priceAt: LogPrice): boolean {
  const prices = openMs.map((ms) => priceAt(ms));
  const changes = changesOf(values);
  if (new Set(values).size <= FLAG_VALUES_MAX) {
    // A flag that predicts well also fits the returns between its changes, so only the candle of each change counts.
    const lastReturns = openMs.map((ms, at) => prices[at] - priceAt(ms - 1));
    // A flag that predicts very well fits that candle too, by its old value. Unlike a computed one, it also fits the next.
    const nextReturns = nextOpenMs.map((ms, at) => priceAt(ms) - prices[at]);
    const ofLast = explainedShare(changes, lastReturns.slice(1));
    return ofLast >= EXPLAINED_MIN && explainedShare(changes, nextReturns.slice(1)) < ofLast / 2;
  }

  const returns = changesOf(prices);
  // An average changes smoothly, and single returns show only in the changes of its changes.
  const explained = Math.max(explainedShare(changes, returns), explainedShare(changesOf(changes), returns.slice(1)));
  if (explained >= EXPLAINED_MIN) return true;

  // Bands and highs are not linear in returns, but keep to the price's level. So do unrelated trends, which do not react.
  const reacts = explained > 0;
  const ranks = ranksOf(values);
  const tracking = Math.max(
    ...AVERAGE_LENGTHS.map((length) => Math.abs(correlation(ranks, ranksOf(averaged(prices, length))))),
  );
  if (reacts && tracking >= LEVEL_CORRELATION) return true;
  const logs = values.map((value) => (value > 0 ? ln(value) : NaN));
  // A score around zero would pass for the logarithm of any price near 1, so that reading needs close tracking.
  const readings = tracking >= LEVEL_CORRELATION ? [logs, values] : [logs];
  const levels = readings.find((each) => isNear(each, prices));
  if (levels === undefined) return false;
  const chasing = chasingShare(levels, prices);
  return chasing >= CHASING_ALWAYS || (tracking >= PRICE_LIKE_CORRELATION && (reacts || chasing >= CHASING_MOSTLY));
}

/** Both are logarithms. */
function isNear(levels: readonly number[], prices: readonly number[]): boolean {
  const near = levels.filter((level, at) => Math.abs(level - prices[at]) < ln(PRICE_LIKE_FACTOR));
  return near.length > levels.length / 2;
}

/** The share of a level's changes that go toward the price. It is about a half for an unrelated one. */
function chasingShare(levels: readonly number[], prices: readonly number[]): number {
  const changes = changesOf(levels);
  return changes.filter((change, at) => change * (prices[at + 1] - levels[at]) > 0).length / changes.length;
}

/** The share of the changes' variance that simultaneous and earlier returns explain, by ranks. 0 if none is significant. */
function explainedShare(changes: readonly number[], returns: readonly number[]): number {
  const rest = ranksOf(changes);
  const causes = ranksOf(returns);
  const total = laggedProduct(rest, rest, 0);
  const causeSquares = laggedProduct(causes, causes, 0);
  if (total === 0 || causeSquares === 0) return 0;

  const lags = Math.min(LAGS_MAX, Math.ceil(rest.length / 2));
  for (let term = 0; term < TERMS_MAX; term++) {
    const sizes = Array.from({ length: lags }, (_, lag) => Math.abs(laggedProduct(rest, causes, lag)));
    const lag = sizes.indexOf(Math.max(...sizes));
    const error = Math.sqrt((laggedProduct(rest, rest, 0) * causeSquares) / rest.length);
    if (sizes[lag] <= SIGNIFICANCE * error) break;
    const slope = laggedProduct(rest, causes, lag) / causeSquares;
    for (let at = lag; at < rest.length; at++) rest[at] -= slope * causes[at - lag];
  }
  return 1 - laggedProduct(rest, rest, 0) / total;
}

function laggedProduct(later: readonly number[], earlier: readonly number[], lag: number): number {
  let product = 0;
  for (let at = lag; at < later.length; at++) product += later[at] * earlier[at - lag];
  return product;
}

/** Ranks with a mean of zero. Equal values share one. */
function ranksOf(values: readonly number[]): number[] {
  const rising = Float64Array.from(values).toSorted();
  const negated = rising.map((value) => -value).toReversed();
  return values.map((value) => (firstFrom(rising, value) - firstFrom(negated, -value)) / values.length);
}

function changesOf(values: readonly number[]): number[] {
  return values.slice(1).map((value, at) => value - values[at]);
}

function averaged(values: readonly number[], length: number): number[] {
  let average = values[0];
  return values.map((value) => (average += (value - average) / length));
}
