import { mean } from "../../../core/statistics/descriptive.ts";
import { valueAtRisk } from "./value-at-risk.ts";

/** Expected shortfall (CVaR): the mean of the returns at or below the historical value at risk, as in empyrical. */
export function expectedShortfall(returns: readonly number[], tail: number): number | null {
  const limit = valueAtRisk(returns, tail);
  return limit === null ? null : mean(returns.filter((each) => each <= limit));
}
