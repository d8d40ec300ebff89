import { ratio } from "../../../core/statistics/descriptive.ts";
import { standardMoment } from "./moments.ts";

/** Skew, corrected for the sample size as in pandas: g3 · √(n(n − 1)) / (n − 2). It needs three returns that vary. */
export function skew(returns: readonly number[]): number | null {
  const n = returns.length;
  return ratio(standardMoment(returns, 3) * Math.sqrt(n * (n - 1)), n - 2);
}
