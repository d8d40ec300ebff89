import { mean, ratio, sum } from "../../../core/statistics/descriptive.ts";

/** Expectancy: the mean profit of a closed trade after costs, in money, as in Freqtrade. */
export function expectancy(profits: readonly number[]): number | null {
  return ratio(sum(profits), profits.length);
}

/** Expectancy / |mean loss|. Undefined without a loss. */
export function expectancyRatio(profits: readonly number[]): number | null {
  return ratio(mean(profits), -mean(profits.filter((profit) => profit < 0)));
}
