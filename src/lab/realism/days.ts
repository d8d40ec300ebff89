import { mean, sum } from "../../core/statistics/descriptive.ts";
import { jackknifeValues } from "../../core/statistics/jackknife.ts";
import type { Estimate, Value } from "../../results/performance/statistics/estimate.ts";
import { estimate } from "../../results/performance/statistics/estimate.ts";
import type { Measure } from "../study/study.ts";
import type { Purchase } from "./impact.ts";
import { impactName, withoutImpact } from "./impact.ts";
import { powerLawExponent } from "./moments.ts";

/** Each statistic by name, with one value a day. */
export type Days = Readonly<Record<string, readonly Value[]>>;

/** A number that follows from statistics: those of one day, or their means. A missing one reads as NaN. */
export type Formula = (read: (name: string) => number) => number;

/** A formula of the means over all days. Its interval is the jackknife's, which for a plain mean is Student's. */
export function estimateOver(days: Days, formula: Formula): Estimate {
  const totals = new Map<string, { total: number; count: number }>();
  const whole = formula((name) => {
    const values = days[name].filter((value) => value !== null);
    totals.set(name, { total: sum(values), count: values.length });
    return mean(values);
  });
  if (!Number.isFinite(whole)) return estimate([]);
  const withoutOne = days["executions"].map((_, day) =>
    formula((name) => {
      const { total = 0, count = 0 } = totals.get(name) ?? {};
      const value = days[name][day];
      return value === null ? total / count : (total - value) / (count - 1);
    }),
  );
  const { count, low, high } = estimate(jackknifeValues(whole, withoutOne));
  const reach = Number.isFinite(high) ? (high - low) / 2 : Infinity;
  return { count, mean: whole, low: whole - reach, high: whole + reach };
}

/** "0.52 ± 0.03"; the bare number without an interval, and "-" without a number. */
export function estimateText(found: Estimate): string {
  if (found.count === 0) return "-";
  const text = found.mean.toFixed(2).replace("-0.00", "0.00");
  return Number.isFinite(found.high) ? `${text} ± ${(found.high - found.mean).toFixed(2)}` : text;
}

/** What a study stores of each day. */
export function measuresOf(purchases: readonly Purchase[]): Measure[] {
  return Object.keys(withoutImpact(purchases)).map((name) => ({ name, label: name, unit: "", digits: 2 }));
}

/** The power of the size with which peak impact grows. */
export function impactExponent(purchases: readonly Purchase[]): Formula {
  return (read) =>
    powerLawExponent(
      purchases.map(({ percent }) => percent),
      purchases.map((purchase) => read(impactName("peak", purchase))),
    );
}

/** The share of the peak that is left an hour later. */
export function impactLeft(purchase: Purchase): Formula {
  return (read) => read(impactName("later", purchase)) / read(impactName("peak", purchase));
}
