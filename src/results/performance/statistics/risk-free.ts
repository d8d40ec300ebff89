import { DAY_MS } from "../../../core/bar-interval.ts";
import { exp, ln } from "../../../core/portable-math.ts";
import { returnsOf } from "./returns.ts";

/** A smaller difference between two returns comes from floating point, and must not make a Sharpe ratio. */
const ROUNDING_MAX = 1e-11;

/** What 1 grows to at a yearly rate: (1 + rate)^(days / 365). The result is the same on every machine. */
export function growthAt(yearlyRate: number, spanMs: number): number {
  return exp((ln(1 + yearlyRate) * spanMs) / (365 * DAY_MS));
}

/** Each period's return, less what cash earned in the same period. @param cashGrowth at the times of the values */
export function excessReturnsOf(values: ArrayLike<number>, cashGrowth: ArrayLike<number> | undefined): number[] {
  const returns = returnsOf(values);
  if (cashGrowth === undefined) return returns;
  return returns.map((each, before) => {
    const excess = each - (cashGrowth[before + 1] / cashGrowth[before] - 1);
    return Math.abs(excess) < ROUNDING_MAX ? 0 : excess;
  });
}
