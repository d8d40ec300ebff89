import { DAY_MS } from "../../../core/bar-interval.ts";
import { deviation, mean } from "../../../core/statistics/descriptive.ts";
import { numberText, percentText, plural, spanText } from "../../../core/figure-text.ts";
import { daysOf, netProfit, periodsPerYear } from "../performance.ts";
import { circularShiftTest } from "../statistics/circular-shift.ts";
import { deflatedSharpe, expectedBestSharpe } from "../statistics/deflated-sharpe.ts";
import { periodsNeeded, probabilisticSharpe } from "../statistics/probabilistic-sharpe.ts";
import type { Evidence, Outcome } from "./evidence.ts";

const CONFIDENCE = 0.95;
/** Rules of thumb. */
const TRADES_MIN = 30;
const TRADES_PER_PARAMETER = 20;
const DAYS_MIN = 30;
const TRIALS_MIN_FOR_PBO = 5;
const SHARPE_PLAUSIBLE_MAX = 4;

export function checkLength({ record }: Evidence): Outcome {
  const days = daysOf(record);
  const covers = `The run covers ${spanText(record.endMs - record.startMs)}`;
  if (days >= 365) return ["passed", `${covers}.`];
  if (days <= 1) return ["warning", `${covers}, too little for ratios of daily returns: run it for longer.`];
  const margin = numberText(1.96 * Math.sqrt(365 / days), 1);
  return ["warning", `${covers}, which leaves a Sharpe ratio uncertain by ±${margin}: test a year or more.`];
}

export function checkSampleSize({ record, isInvested, maker }: Evidence): Outcome {
  const { trades, fills, parameters = {} } = record;
  if (fills.length === 0 || isInvested || maker !== undefined) return undefined;
  const count = Object.keys(parameters).length;
  const wanted = Math.max(TRADES_MIN, TRADES_PER_PARAMETER * count);
  const found = plural(trades.length, "closed trade") + (count === 0 ? "" : ` for ${plural(count, "parameter")}`);
  if (trades.length >= wanted) return ["passed", `There are ${found}.`];
  return ["warning", `With ${found}, the sample is small: aim for ${wanted} or more.`];
}

export function checkSignificance({ record, estimate, performance, carry }: Evidence): Outcome {
  if (estimate === null || estimate.periods < DAYS_MIN || estimate.sharpe <= 0) return undefined;
  if (carry !== undefined && (performance.sharpe ?? 0) > SHARPE_PLAUSIBLE_MAX)
    return [
      "warning",
      `A Sharpe ratio of ${numberText(performance.sharpe)} misses a hedged pair's rare losses, such as a liquidated leg or a failed exchange: see stress, and check that the fills are realistic.`,
    ];
  if (daysOf(record) >= 365 && (performance.sharpe ?? 0) > SHARPE_PLAUSIBLE_MAX)
    return [
      "warning",
      `A Sharpe ratio of ${numberText(performance.sharpe)} is suspiciously high: look for leaked future data or unrealistic fills.`,
    ];
  const probability = probabilisticSharpe(estimate, 0) ?? 0;
  const found = `The probability that the true Sharpe ratio is positive is ${percentText(probability)}`;
  if (probability >= CONFIDENCE) return ["passed", `${found}.`];
  const years = periodsNeeded(estimate, 0) / periodsPerYear(record);
  return [
    "warning",
    `${found}: reaching 95% would take ${years > 100 ? "over 100" : numberText(years, 1)} years of such returns.`,
  ];
}

export function checkTrials({ record, estimate }: Evidence): Outcome {
  if (record.trials === undefined || estimate === null || estimate.sharpe <= 0) return undefined;
  const { sharpes } = record.trials;
  if (sharpes.length < 2) return ["passed", "This is the only variant tried on this data in this runs folder."];
  const periods = periodsPerYear(record);
  const spread = { trials: sharpes.length, variance: deviation(sharpes.map((each) => each ?? 0)) ** 2 / periods };
  const deflated = deflatedSharpe(estimate, spread) ?? 0;
  const lucky = numberText(expectedBestSharpe(spread) * Math.sqrt(periods));
  const found = `After ${plural(sharpes.length, "variant")} on this data, luck alone would give a Sharpe ratio of ${lucky}; the probability of beating that (deflated Sharpe) is ${percentText(deflated)}`;
  return deflated >= CONFIDENCE ? ["passed", `${found}.`] : ["warning", `${found}: confirm on unseen data.`];
}

export function checkOverfitting({ record: { trials } }: Evidence): Outcome {
  if (typeof trials?.overfitting !== "number" || (trials.compared ?? 0) < TRIALS_MIN_FOR_PBO) return undefined;
  const found = `In ${percentText(trials.overfitting)} of splits (PBO), the best variant on one half of the data was no better than the median on the other`;
  return trials.overfitting < 0.25 ? ["passed", `${found}.`] : ["warning", `${found}: do not trust the ranking.`];
}

/** Daily positions describe only a strategy that holds one instrument for days. */
export function checkTiming({ record, returns, isInvested, carry }: Evidence): Outcome {
  const { daily, fills, trades, instrument } = record;
  if (isInvested || returns.length < DAYS_MIN || trades.length < 2 || netProfit(record) <= 0) return undefined;
  if (carry !== undefined || fills.some((fill) => fill.instrument !== instrument)) return undefined;
  if (mean(trades.map(({ entryMs, exitMs }) => exitMs - entryMs)) < 2 * DAY_MS) return undefined;
  // A price that reaches zero has no returns.
  if (daily.price.some((price) => price <= 0)) return undefined;
  let next = 0;
  let heldQty = 0;
  let unitsPerQty = 1;
  const weights = returns.map((_, day) => {
    for (; next < fills.length && fills[next].timeMs <= daily.timeMs[day]; next++) {
      const { side, qty, price, splitFactor = 1, pointValue = 1 } = fills[next];
      heldQty += (side === "buy" ? qty : -qty) / splitFactor;
      // Beside a lead price, `price` is an index that runs smoothly through splits.
      unitsPerQty = splitFactor * pointValue * (daily.leadPrice === undefined ? 1 : price / daily.price[day]);
    }
    return (heldQty * unitsPerQty * daily.price[day]) / daily.equity[day] || 0;
  });
  const market = returns.map((_, day) => daily.price[day + 1] / daily.price[day] - 1 || 0);
  const share = circularShiftTest({ weights, returns: market });
  const found = `The same positions, shifted to other dates, did as well in ${percentText(share)} of cases`;
  if (share <= 1 - CONFIDENCE) return ["passed", `${found}.`];
  return ["warning", `${found}: the timing may add nothing, so test other markets.`];
}
