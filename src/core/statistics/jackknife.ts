import { mean } from "./descriptive.ts";

/**
 * Values whose mean is the statistic and whose standard error is the jackknife's. They are not corrected for bias.
 * @param whole the statistic of all samples
 * @param withoutOne the statistic with each sample left out in turn
 */
export function jackknifeValues(whole: number, withoutOne: readonly number[]): number[] {
  const centre = mean(withoutOne);
  return withoutOne.map((value) => whole + (withoutOne.length - 1) * (centre - value));
}
