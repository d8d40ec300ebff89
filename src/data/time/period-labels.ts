import { DAY_MS, startOfBar, WEEK_MS } from "../../core/bar-interval.ts";
import { calendarOf } from "./time-zones.ts";

const [SUNDAY, FRIDAY] = [0, 5];

/**
 * pandas, Stooq and Alpha Vantage name a week or a month after its last day.
 * @returns what moves such a time to its period's first day; undefined if times are first days already
 */
export function periodOpener(
  times: Float64Array,
  intervalMs: number,
  timeZone: string | undefined,
  assumptions: Set<string>,
): ((ms: number) => number) | undefined {
  if (intervalMs < WEEK_MS) return undefined;
  const calendar = calendarOf(timeZone);
  const dateOf = (ms: number): Date => new Date(calendar.dayNumber(ms) * DAY_MS);
  // Holidays and an unfinished last period are exceptions.
  const mostly = (holds: (date: Date) => boolean): boolean =>
    times.filter((ms) => holds(dateOf(ms))).length > 0.75 * times.length;
  const months = Math.round(intervalMs / (30.4 * DAY_MS));
  const isWeekly = intervalMs === WEEK_MS;
  if (isWeekly && mostly((date) => date.getUTCDay() === SUNDAY))
    assumptions.add("Weeks were taken to begin on their Sundays: if they end then, as in pandas, resample with W-FRI.");
  if (!mostly((date) => (isWeekly ? date.getUTCDay() === FRIDAY : months > 0 && date.getUTCDate() >= 26)))
    return undefined;
  const opener = (ms: number): number => {
    const date = dateOf(ms);
    const month = date.getUTCMonth() - (date.getUTCMonth() % months);
    return calendar.instantOf(isWeekly ? startOfBar(date.getTime(), WEEK_MS) : Date.UTC(date.getUTCFullYear(), month));
  };
  if (new Set(times.map(opener)).size < times.length) return undefined;
  assumptions.add("Dates mark the end of each period and were moved to its first day: --stamps open keeps them.");
  return opener;
}
