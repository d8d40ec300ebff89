import { ratio } from "../../core/statistics/descriptive.ts";
import { Calendar } from "../../core/calendar.ts";
import type { TrackRecord } from "./track-record.ts";

export interface PeriodResult {
  /** YYYY or YYYY-MM. */
  readonly name: string;
  /** The previous period's closing equity, then each day's. */
  readonly equity: readonly number[];
  readonly cashGrowth: readonly number[] | undefined;
  readonly totalReturn: number | null;
  readonly benchmarkReturn: number | null;
}

/** Results by month or year of the record's calendar. */
export function resultsByPeriod({ daily, calendar: options }: TrackRecord, period: "month" | "year"): PeriodResult[] {
  const calendar = new Calendar(options);
  const days = Array.from(daily.timeMs.keys()).slice(1);
  const groups = Map.groupBy(days, (day) => calendar.dateOf(daily.timeMs[day] - 1).slice(0, period === "year" ? 4 : 7));
  return Array.from(groups, ([name, { 0: first, length }]) => {
    const equity = daily.equity.slice(first - 1, first + length);
    const benchmarkReturn = changeOf(daily.price.slice(first - 1, first + length));
    const cashGrowth = daily.cashGrowth?.slice(first - 1, first + length);
    return { name, equity, cashGrowth, totalReturn: changeOf(equity), benchmarkReturn };
  });
}

/** The relative change from the first known value to the last. */
export function changeOf(values: readonly number[]): number | null {
  const first = values.find((value) => !Number.isNaN(value)) ?? NaN;
  return first > 0 ? ratio((values.at(-1) ?? NaN) - first, first) : null;
}
