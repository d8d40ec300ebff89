import { deviation } from "../../../core/statistics/descriptive.ts";

/** Annualised volatility: sd(r) · √P, with n − 1, as in empyrical. Undefined for fewer than two returns. */
export function volatility(returns: readonly number[], periodsPerYear: number): number | null {
  return returns.length < 2 ? null : deviation(returns) * Math.sqrt(periodsPerYear);
}
