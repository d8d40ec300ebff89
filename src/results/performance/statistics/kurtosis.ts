import { ratio } from "../../../core/statistics/descriptive.ts";
import { standardMoment } from "./moments.ts";

/**
 * Excess kurtosis, corrected for the sample size as in pandas: ((n + 1)(g4 − 3) + 6)(n − 1) / ((n − 2)(n − 3)).
 * It needs four returns that vary.
 */
export function excessKurtosis(returns: readonly number[]): number | null {
  const n = returns.length;
  return ratio(((n + 1) * (standardMoment(returns, 4) - 3) + 6) * (n - 1), (n - 2) * (n - 3));
}
