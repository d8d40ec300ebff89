import { clockOf, daysSinceMonday } from "../../core/trading-days.ts";
import { Calendar } from "../../core/calendar.ts";
import type { CalendarOptions } from "../../core/calendar.ts";
import { DAY_MS, HOUR_MS } from "./bar-time.ts";

/** Of exchanges. Where a short file fits several, the first is taken. */
const ZONES = `America/New_York Europe/Berlin Europe/London America/Chicago Asia/Tokyo Asia/Hong_Kong Asia/Kolkata
  Australia/Sydney America/Sao_Paulo Europe/Helsinki Africa/Johannesburg Europe/Istanbul Europe/Moscow Asia/Jerusalem
  Asia/Dubai Asia/Karachi Asia/Bangkok Asia/Shanghai Asia/Seoul Pacific/Auckland America/Toronto America/Mexico_City
  America/Santiago America/Los_Angeles America/Denver Africa/Cairo Asia/Tehran Asia/Kathmandu`.split(/\s+/);
/** No exchange opens a session for its own date from this local time on. */
export const EVENING_MS: number = 16 * HOUR_MS;
/** Enough to tell zones apart, each of which costs microseconds for a new day. */
const CLOCK_SAMPLES_MAX = 400;
const usualNames = new Map<string, string>(ZONES.map((zone) => [zone, zone]));
const calendars = new Map<string, Calendar>();

export interface WrittenOffset {
  readonly timeMs: number;
  readonly offsetMs: number;
  /** Where the time names it. */
  readonly zone?: string | undefined;
}

/** Shared, because a calendar learns the offset of each day at some cost. */
export function calendarOf(days: string | CalendarOptions = "UTC"): Calendar {
  const key = typeof days === "string" ? days : JSON.stringify(days);
  const calendar = calendars.get(key) ?? new Calendar(typeof days === "string" ? { timeZone: days } : days);
  calendars.set(key, calendar);
  return calendar;
}

/** The usual name of a zone, such as America/New_York for US/Eastern; undefined for any other text. */
export function zoneNamed(name: string): string | undefined {
  if (!usualNames.has(name)) {
    try {
      usualNames.set(name, new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions().timeZone);
    } catch {
      return undefined;
    }
  }
  return usualNames.get(name);
}

/** The name of the zone that an offset such as UTC+8 or GMT-03:30 means. Any other text stays as it is. */
export function zoneOfText(text: string): string {
  const offset = /^(?:UTC|GMT)? ?([-+−]) ?(\d\d?)(?::?(\d\d))?$/i.exec(text);
  if (offset === null) return text;
  const [, sign, hours, minutes = "00"] = offset;
  // These names have the opposite sign.
  const name =
    minutes === "00"
      ? `Etc/GMT${sign === "+" ? "-" : "+"}${Number(hours)}`
      : `${sign === "+" ? "+" : "-"}${hours.padStart(2, "0")}:${minutes}`;
  return zoneNamed(name) ?? text;
}

/** A zone that has these offsets; undefined for UTC, and where none does. */
export function zoneOfOffsets(offsets: readonly WrittenOffset[], preferred: string | undefined): string | undefined {
  if (offsets.at(0)?.zone !== undefined) return offsets[0].zone;
  if (offsets.every(({ offsetMs }) => offsetMs === 0)) return undefined;
  const hours = offsets[0].offsetMs / HOUR_MS;
  // These names have the opposite sign.
  const fixed =
    Number.isInteger(hours) && Math.abs(hours) <= 12 ? [`Etc/GMT${hours > 0 ? "-" : "+"}${Math.abs(hours)}`] : [];
  const fits = (zone: string): boolean =>
    offsets.every(({ timeMs, offsetMs }) => calendarOf(zone).offsetMs(timeMs) === offsetMs);
  // To try all zones takes a tenth of a second.
  return [preferred ?? "UTC", ...ZONES, ...fixed].find(fits) ?? Intl.supportedValuesOf("timeZone").find(fits);
}

/** The zone in which all of these instants begin a day, by default a weekday: Parquet files and Unix times keep no offsets. */
export function zoneOfMidnights(
  times: Float64Array,
  suits: (wallMs: number) => boolean = isWeekday,
): string | undefined {
  if (times.every((ms) => clockOf(ms) === 0)) return undefined;
  return ZONES.find((zone) =>
    times.every((ms) => {
      const wallMs = ms + calendarOf(zone).offsetMs(ms);
      return wallMs % DAY_MS === 0 && suits(wallMs);
    }),
  );
}

/** Of some zones, the one in which a date ends last. */
export function latestZone(zones: readonly string[]): string | undefined {
  const offsetMsOf = (zone: string): number => calendarOf(zone).offsetMs(Date.UTC(2024, 0));
  return zones.toSorted((a, b) => offsetMsOf(a) - offsetMsOf(b)).at(0);
}

/** A time of day in a zone. */
export interface LocalClock {
  readonly timeZone: string;
  readonly clockMs: number;
}

/**
 * The time of day that these instants keep all year, with the zone in which they do. Summer time tells zones apart.
 * @param suits rules out a zone, given the usual time there
 * @returns undefined if there is no such time
 */
export function usualClockOf(
  instants: readonly number[],
  { timeZone = "UTC", isZoneStated }: { readonly timeZone: string | undefined; readonly isZoneStated: boolean },
  suits: (zone: string, clockMs: number) => boolean = () => true,
): LocalClock | undefined {
  // One instant keeps no time, and trying it in every zone would load them all.
  if (instants.length === 1) return undefined;
  const stride = Math.ceil(instants.length / CLOCK_SAMPLES_MAX);
  const samples = instants.filter((_, at) => at % stride === 0);
  let best: LocalClock | undefined;
  let bestCount = Math.max(1, samples.length / 3);
  for (const zone of isZoneStated ? [timeZone] : [timeZone, "UTC", ...ZONES]) {
    const calendar = calendarOf(zone);
    const byClock = Map.groupBy(samples, (timeMs) => clockOf(timeMs + calendar.offsetMs(timeMs)));
    const [clockMs, { length: count }] = [...byClock].reduce((a, b) => (b[1].length > a[1].length ? b : a));
    if (count <= bestCount || !suits(zone, clockMs)) continue;
    best = { timeZone: zone, clockMs };
    bestCount = count;
    const movesWithSummer = [-HOUR_MS, HOUR_MS].some((shiftMs) => byClock.has(clockOf(clockMs + shiftMs)));
    if (!movesWithSummer) break;
  }
  return best;
}

export function isWeekday(wallMs: number): boolean {
  return weekdayOf(wallMs) < 5;
}

/** As `weekdayOf` counts them. */
export const MONDAY = 0;
export const FRIDAY = 4;
export const SATURDAY = 5;
export const SUNDAY = 6;

/** The days since Monday. */
export function weekdayOf(wallMs: number): number {
  // The remainder of an integer takes a fraction of the time of a float's.
  return daysSinceMonday(Math.floor(wallMs / DAY_MS) | 0);
}

/** Adds sorted times to the counts of their weekdays, on a clock that is so far ahead of UTC. */
export function countByWeekday(times: Float64Array, aheadMs: number, counts: Float64Array): void {
  for (let row = 0; row < times.length;) {
    const firstRow = row++;
    const wallMs = times[firstRow] + aheadMs;
    const dayEndMs = wallMs - clockOf(wallMs) + DAY_MS - aheadMs;
    while (row < times.length && times[row] < dayEndMs) row++;
    counts[weekdayOf(wallMs)] += row - firstRow;
  }
}

/** The instant at which clocks in one zone show what they showed in another. */
export function rezoned(ms: number, { from, to }: Readonly<Record<"from" | "to", string | undefined>>): number {
  return Number.isFinite(ms) ? calendarOf(to).instantOf(ms + calendarOf(from).offsetMs(ms)) : ms;
}

/** The local date, as YYYY-MM-DD. */
export function dayText(ms: number, timeZone: string | undefined): string {
  return new Date(ms + calendarOf(timeZone).offsetMs(ms)).toISOString().slice(0, 10);
}

export function dayStartMs(day: string, timeZone: string | undefined): number {
  return calendarOf(timeZone).instantOf(Date.parse(day));
}
