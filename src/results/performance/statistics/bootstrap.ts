import { RandomStream } from "../../../core/random.ts";
import { DEVIATION_MIN, quantile } from "../../../core/statistics/descriptive.ts";

const BLOCK_DAYS = 15;
const BLOCKS_MIN = 6;
const DRAWS = 5_000;

/**
 * The 95% interval of the annualised Sharpe ratio by a circular block bootstrap, with a fixed seed. Drawing blocks
 * rather than days preserves clusters of volatility. Undefined for fewer than 90 returns.
 */
export function bootstrapSharpe(returns: readonly number[], periodsPerYear: number): readonly [number, number] | null {
  const blocks = Math.floor(returns.length / BLOCK_DAYS);
  if (blocks < BLOCKS_MIN) return null;
  const totals = new Float64Array(returns.length);
  const squares = new Float64Array(returns.length);
  for (let start = 0; start < returns.length; start++) {
    for (let day = start; day < start + BLOCK_DAYS; day++) {
      const each = returns[day % returns.length];
      totals[start] += each;
      squares[start] += each * each;
    }
  }
  const random = RandomStream.named(0, "statistics", "bootstrap");
  const n = blocks * BLOCK_DAYS;
  const ratios = Array.from({ length: DRAWS }, () => {
    let total = 0;
    let square = 0;
    for (let block = 0; block < blocks; block++) {
      const start = (random.int32() >>> 1) % totals.length;
      total += totals[start];
      square += squares[start];
    }
    const spread = Math.sqrt((square - (total * total) / n) / (n - 1));
    return spread > DEVIATION_MIN ? (total / n / spread) * Math.sqrt(periodsPerYear) : 0;
  });
  return [quantile(ratios, 0.025) ?? NaN, quantile(ratios, 0.975) ?? NaN];
}
