import { quantile, ratio } from "../../../core/statistics/descriptive.ts";

/** Tail ratio: |95% quantile / 5% quantile| of the returns, as in empyrical. */
export function tailRatio(returns: readonly number[]): number | null {
  return ratio(Math.abs(quantile(returns, 0.95) ?? NaN), Math.abs(quantile(returns, 0.05) ?? NaN));
}
