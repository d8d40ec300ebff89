import { DAY_MS, periodInUtc, type PeriodOf, MONTH_MS } from "../../../core/bar-interval.ts";
import type { Calendar, Period } from "../../../runs/performance/calendar.ts";

/** The trading day of a date such as 2024-01-31. */
export function dayNamed(calendar: Calendar, date: string): Period {
  return calendar.daysFrom(Date.parse(date) / DAY_MS, 1);
}

/** Days, weeks and months are the market's. Shorter bars are aligned in UTC, as at exchanges. */
export function periodsIn(calendar: Calendar): PeriodOf {
  return (timeMs, lengthMs) => {
    if (lengthMs % MONTH_MS !== 0 && lengthMs % DAY_MS !== 0) return periodInUtc(timeMs, lengthMs);
    const { startMs, endMs } = periodInUtc(calendar.dayNumber(timeMs) * DAY_MS, lengthMs);
    return calendar.daysFrom(startMs / DAY_MS, (endMs - startMs) / DAY_MS);
  };
}
