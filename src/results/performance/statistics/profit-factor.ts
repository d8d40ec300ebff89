import { ratio, sum } from "../../../core/statistics/descriptive.ts";

/** A loss below this share of the gains is an error of floating point. */
const ROUNDING = 1e-10;

/**
 * Profit factor: Σ gains / |Σ losses| of closed trades, in money. Undefined without a loss.
 * Applied to daily returns, the same formula gives empyrical's Omega ratio at a threshold of 0.
 */
export function profitFactor(profits: readonly number[]): number | null {
  const gains = sum(profits.filter((profit) => profit > 0));
  const losses = -sum(profits.filter((profit) => profit < 0));
  return losses < ROUNDING * gains ? null : ratio(gains, losses);
}
