import { quantile } from "../../../core/statistics/descriptive.ts";

/**
 * Historical value at risk: the quantile of the returns at `tail` (0.05 for 95%), as in empyrical.
 * A loss is negative. No distribution is assumed.
 */
export function valueAtRisk(returns: readonly number[], tail: number): number | null {
  return quantile(returns, tail);
}
