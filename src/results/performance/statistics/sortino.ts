import { DEVIATION_MIN, mean } from "../../../core/statistics/descriptive.ts";

/**
 * Sortino ratio: mean(r) / √(Σ min(r, 0)² / n) · √P. As in empyrical, n counts all periods, not only the losing ones.
 * Undefined without a loss, or for fewer than two returns.
 */
export function sortino(returns: readonly number[], periodsPerYear: number): number | null {
  let lossSquares = 0;
  for (const each of returns) if (each < 0) lossSquares += each * each;
  const downside = Math.sqrt(lossSquares / returns.length);
  return returns.length < 2 || downside < DEVIATION_MIN ? null : (mean(returns) / downside) * Math.sqrt(periodsPerYear);
}
