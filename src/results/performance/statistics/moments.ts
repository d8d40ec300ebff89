import { deviation, mean } from "../../../core/statistics/descriptive.ts";

/** m(order) / m(2)^(order / 2), from central moments without a correction for the sample size. */
export function standardMoment(values: readonly number[], order: 3 | 4): number {
  const centre = mean(values);
  const scale = deviation(values) * Math.sqrt(1 - 1 / values.length);
  return mean(values.map((value) => ((value - centre) / scale) ** order));
}
