import { deviation, mean } from "../../../core/statistics/descriptive.ts";

/** m(order) / m(2)^(order / 2), from central moments without a correction for the sample size. */
export function standardMoment(values: readonly number[], order: 3 | 4): number {
  const centre = mean(values);
  const scale = deviation(values) * Math.sqrt(1 - 1 / values.length);
  return mean(values.map((value) => ((value - centre) / scale) ** order));
}

/** Interpolates linearly between order statistics, as numpy does by default. */
export function quantile(values: readonly number[], share: number): number | null {
  if (values.length === 0) return null;
  const sorted = Float64Array.from(values).toSorted();
  const rank = share * (sorted.length - 1);
  const below = Math.floor(rank);
  return sorted[below] + (rank - below) * (sorted[Math.ceil(rank)] - sorted[below]);
}
