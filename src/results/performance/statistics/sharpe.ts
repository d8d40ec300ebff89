import { deviation, mean, ratio } from "../../../core/statistics/descriptive.ts";

/**
 * Sharpe ratio: mean(r) / sd(r) · √P, with n − 1, as in empyrical. The caller subtracts any risk-free rate.
 * Undefined if the returns do not vary.
 */
export function sharpe(returns: readonly number[], periodsPerYear: number): number | null {
  return ratio(mean(returns) * Math.sqrt(periodsPerYear), deviation(returns));
}
