import { formatTimeOfDay } from "./duration.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "./units.ts";

const MS_PER_DAY = NS_PER_DAY / NS_PER_MILLISECOND;
/** The Gregorian calendar repeats every 400 years. */
const DAYS_PER_ERA = 146_097;
const MONTH_DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31] as const;

/** The time `ms` (whole, from 0) after one like 2024-08-08T23:54:00.000Z. Deterministic code may not use `Date`. */
export function isoTimeAfter(iso: string, ms: number): string {
  let [year, month, day] = iso.slice(0, 10).split("-").map(Number);
  const [hours, minutes, seconds = 0] = iso.slice(11, -1).split(":").map(Number);
  const totalMs = Math.round(1000 * (3600 * hours + 60 * minutes + seconds)) + ms;
  const days = Math.floor(totalMs / MS_PER_DAY);
  year += 400 * Math.floor(days / DAYS_PER_ERA);
  day += days % DAYS_PER_ERA;
  while (day > daysIn(year, month)) {
    day -= daysIn(year, month);
    if (month === 12) year++;
    month = (month % 12) + 1;
  }
  const date = [year, month, day].map((part) => String(part).padStart(2, "0")).join("-");
  return `${date}T${formatTimeOfDay((totalMs % MS_PER_DAY) * NS_PER_MILLISECOND, 3)}Z`;
}

function daysIn(year: number, month: number): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return month === 2 && isLeap ? 29 : MONTH_DAYS[month - 1];
}

/** The Unix milliseconds of a time in UTC, such as `2024-03-01T09:30:00Z`. */
export function unixMsOf(iso: string): number {
  const [year, month, day] = iso.slice(0, 10).split("-").map(Number);
  const [hours, minutes, seconds = 0] = iso.slice(11, -1).split(":").map(Number);
  return Math.round(1000 * (86_400 * dayNumberOf(year, month, day) + 3600 * hours + 60 * minutes + seconds));
}

/** Days since 1970-01-01. Months and days count from 1. */
export function dayNumberOf(year: number, month: number, day: number): number {
  // Years are counted from March, which puts the leap day last.
  const years = month > 2 ? year : year - 1;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469;
}
