import { DAY_MS } from "../../core/bar-interval.ts";
import type { Calendar, Period } from "../../core/calendar.ts";

/** The trading day of a date such as 2024-01-31. */
export function dayNamed(calendar: Calendar, date: string): Period {
  return calendar.daysFrom(Date.parse(date) / DAY_MS, 1);
}
