import { ratio } from "../../../core/statistics/descriptive.ts";

/** Calmar ratio: CAGR / |max drawdown|, over the whole run, as in empyrical. Undefined without a drawdown. */
export function calmar({
  cagr,
  maxDrawdown,
}: {
  readonly cagr: number | null;
  readonly maxDrawdown: number;
}): number | null {
  return ratio(cagr ?? NaN, Math.abs(maxDrawdown));
}
