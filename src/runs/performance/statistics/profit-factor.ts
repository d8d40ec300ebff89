import { ratio, sum } from "../../../core/statistics/descriptive.ts";

/**
 * Profit factor: Σ gains / |Σ losses| of closed trades, in money. Undefined without a loss.
 * Applied to daily returns, the same formula gives empyrical's Omega ratio at a threshold of 0.
 */
export function profitFactor(profits: readonly number[]): number | null {
  return ratio(sum(profits.filter((profit) => profit > 0)), -sum(profits.filter((profit) => profit < 0)));
}
