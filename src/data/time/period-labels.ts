// Whether the date of a weekly or monthly candle is its first day or its last.
import { DAY_MS, startOfBar, WEEK_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { daysSinceMonday } from "../../core/trading-days.ts";
import type { BarFacts, BarOptions } from "../bar-types.ts";
import { isCoin } from "../folders/symbol-names.ts";
import type { Reading } from "../formats/readings.ts";
import { calendarOf, FRIDAY, MONDAY } from "./time-zones.ts";

/** Longer steps are those of months. */
const WEEKS_MAX = 4;
const WEEKDAYS = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const UNSURE_WEEKS_NOTE =
  "Weeks were taken to begin on their dates. If they end then, as in pandas, give --stamps close.";

interface Rows extends Pick<BarOptions, "stamps"> {
  readonly intervalMs: number;
  readonly timeZone: string | undefined;
}

/**
 * pandas, Stooq and Alpha Vantage name a week or a month after its last day.
 * @returns what moves such a time to its period's first day; undefined if times are taken for first days
 */
export function periodOpener(
  times: Float64Array,
  { intervalMs, timeZone, stamps }: Rows,
  { symbol, columns, stored, assumptions }: Reading,
): ((ms: number) => number) | undefined {
  if (intervalMs < WEEK_MS) return undefined;
  const calendar = calendarOf(timeZone);
  const dayOf = (ms: number): number => calendar.dayNumber(ms);
  // Holidays and an unfinished last period are exceptions.
  const mostly = (holds: (day: number) => boolean): boolean =>
    times.filter((ms) => holds(dayOf(ms))).length > 0.75 * times.length;

  const isInWeeks = intervalMs % WEEK_MS === 0 && intervalMs <= WEEKS_MAX * WEEK_MS;
  const weekday = isInWeeks ? WEEKDAYS.findIndex((_, each) => mostly((day) => daysSinceMonday(day) === each)) : -1;
  let firstDateOf: (dateMs: number) => number;
  if (weekday >= 0) {
    if (weekday === MONDAY) return undefined;
    if (weekday !== FRIDAY && stamps !== "close") {
      const isKnownToBegin = stored.length > 0 || columns.origin === "metatrader";
      if (!isKnownToBegin) assumptions.add(UNSURE_WEEKS_NOTE);
      return undefined;
    }
    // A share's week has no trade before its Monday, but a coin's has.
    const beginsOnMonday = weekday >= FRIDAY && !isCoin(symbol);
    const shiftMs = (beginsOnMonday ? 0 : (weekday - 6) * DAY_MS) - (intervalMs - WEEK_MS);
    firstDateOf = (dateMs) => startOfBar(dateMs, WEEK_MS) + shiftMs;
  } else {
    const months = Math.round(intervalMs / (30.4 * DAY_MS));
    if (months === 0 || !mostly((day) => new Date(day * DAY_MS).getUTCDate() >= 26)) return undefined;
    // A period of several months may begin in any month, and the last one may be dated before its end.
    const firstMonth = monthNumberOf(dayOf(times[0]) * DAY_MS) + 1 - months;
    firstDateOf = (dateMs) => Date.UTC(1970, monthNumberOf(dateMs) - ((monthNumberOf(dateMs) - firstMonth) % months));
  }
  const opener = (ms: number): number => calendar.instantOf(firstDateOf(dayOf(ms) * DAY_MS));
  if (new Set(times.map(opener)).size < times.length) return undefined;
  assumptions.add("Dates mark the end of each period and were moved to its first day: --stamps open keeps them.");
  return opener;
}

/**
 * A week that is taken to begin on its last day would show a strategy six days of any other data too early.
 * @param others the times of what is traded or read beside these series, with the name of its file or symbol
 * @throws {UserError} if such weeks meet times on another weekday
 */
export function checkWeeksMeet(
  series: readonly BarFacts[],
  others: readonly { readonly place: string; readonly timeMs: ArrayLike<number> }[],
): void {
  for (const { symbol, assumptions, timeZone, firstMs } of series) {
    if (!assumptions.includes(UNSURE_WEEKS_NOTE)) continue;
    const calendar = calendarOf(timeZone);
    const weekdayAt = (ms: number): number => daysSinceMonday(calendar.dayNumber(ms));
    const weekday = weekdayAt(firstMs);
    const other = others.find(({ timeMs }) => Array.from(timeMs).some((ms) => weekdayAt(ms) !== weekday));
    if (other === undefined) continue;
    throw new UserError(
      `${symbol}: its weeks may begin or end on their ${WEEKDAYS[weekday]}s, so their order among the times of ${other.place} is unknown: give --stamps close if they end then, as in pandas, or else --stamps open`,
    );
  }
}

/** Counts from January 1970. */
function monthNumberOf(dateMs: number): number {
  const date = new Date(dateMs);
  return 12 * (date.getUTCFullYear() - 1970) + date.getUTCMonth();
}
