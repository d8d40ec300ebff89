import { correlation, deviation, mean, ratio } from "../../core/statistics/descriptive.ts";
import { changeOf } from "./breakdown.ts";
import { daysOf, excessReturns, type Performance, periodsPerYear } from "./performance.ts";
import { cagr } from "./statistics/cagr.ts";
import { returnsOf } from "./statistics/returns.ts";
import { excessReturnsOf } from "./statistics/risk-free.ts";
import { sharpe } from "./statistics/sharpe.ts";
import { sortino } from "./statistics/sortino.ts";
import { volatility } from "./statistics/volatility.ts";
import type { TrackRecord } from "./track-record.ts";

/** Buying and holding, measured like the strategy and over the same days. */
export interface BenchmarkPerformance extends Pick<
  Performance,
  "totalReturn" | "cagr" | "volatility" | "sharpe" | "sortino"
> {
  readonly maxDrawdown: number | null;
  /** How far the strategy's daily returns move with the benchmark's. */
  readonly beta: number | null;
  /** The strategy's yearly return beyond what the risk-free rate and its beta explain. */
  readonly alpha: number | null;
}

export function benchmarkPerformanceOf(record: TrackRecord): BenchmarkPerformance {
  const days = daysOf(record);
  const periods = periodsPerYear(record);
  const totalReturn = changeOf(record.curve.price);
  const prices = days < 1 ? [] : withoutGaps(record.daily.price);
  const held = excessReturnsOf(prices, record.daily.cashGrowth);
  const own = excessReturns(record);
  const beta =
    own.length === held.length ? ratio((correlation(own, held) || 0) * deviation(own), deviation(held)) : null;
  return {
    totalReturn,
    cagr: totalReturn === null ? null : cagr({ totalReturn, days }),
    volatility: volatility(returnsOf(prices), periods),
    sharpe: sharpe(held, periods),
    sortino: sortino(held, periods),
    maxDrawdown: totalReturn === null ? null : (record.benchmarkDrawdown ?? null),
    beta,
    alpha: beta === null ? null : (mean(own) - beta * mean(held)) * periods,
  };
}

/** A day that ends without a quote keeps the last price. */
function withoutGaps(prices: readonly number[]): number[] {
  let last = prices.find((price) => !Number.isNaN(price)) ?? NaN;
  return prices.map((price) => {
    if (!Number.isNaN(price)) last = price;
    return last;
  });
}
