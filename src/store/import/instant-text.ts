import { plainDecimal } from "../../core/plain-decimal.ts";
import { excerpt, type LineFault } from "./quarantine.ts";

/** Unix seconds, and nanoseconds within the second. */
export interface Instant {
  readonly seconds: number;
  readonly nanos: number;
  /** The text was a date without a zone, and was read as UTC. */
  readonly isZoneAssumed?: boolean;
}

const UNIX = /^([1-9]\d{8,18})(?:\.(\d{1,18}))?$/;
const EXPONENT = /^\d\.?(\d{0,20})e\+?(\d\d?)$/i;
const DATE = /^(\d{4}|\d\d?)([-./])(\d\d?)\2(\d{4}|\d\d?)(?:[TD ] ?(.{1,40}))?$/;
const CLOCK = /^(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?:\s?([AP]M))? ?(Z|UTC|GMT|([-+])([01]\d):?([0-5]\d)?)?$/i;
/** A dataset's start has at most 19 digits of nanoseconds, which last until 2286. */
const SECONDS_MAX = 9_999_999_999;

/**
 * Reads a time exactly: Unix seconds, ms, µs or ns (told apart by size), or a date with an optional time of day and zone,
 * year first or as `31.12.2024`. Dates such as `01/02/2024` are refused, because day and month cannot be told apart.
 */
export function parseInstant(text: string): Instant | LineFault {
  const instant = unixInstant(text) ?? exponentInstant(text) ?? dateInstant(text);
  if (instant !== undefined && ("code" in instant || instant.seconds <= SECONDS_MAX)) return instant;
  return badTime(text, "");
}

function unixInstant(text: string): Instant | undefined {
  const match = UNIX.exec(text);
  if (match === null) return undefined;
  const [, whole, fraction = ""] = match;
  const secondDigits = 9 + (whole.length % 3);
  const nanos = `${whole.slice(secondDigits)}${fraction}`.padEnd(9, "0").slice(0, 9);
  return { seconds: Number(whole.slice(0, secondDigits)), nanos: Number(nanos) };
}

function exponentInstant(text: string): Instant | LineFault | undefined {
  const match = EXPONENT.exec(text);
  if (match === null) return undefined;
  // Ten significant digits reach the second.
  if (match[1].length < 9) return badTime(text, ": a spreadsheet has rounded it, so use the original file");
  return unixInstant(plainDecimal(text) ?? "");
}

function dateInstant(text: string): Instant | LineFault | undefined {
  const date = DATE.exec(text);
  if (date === null) return undefined;
  const [, first, mark, middle, last, time = "0:00"] = date;
  if (first.length < 4 && (mark !== "." || last.length < 4)) {
    return badTime(text, ": the order of day, month and year is ambiguous, so write the year first");
  }
  const clock = CLOCK.exec(time);
  if (clock === null) return undefined;
  const [year, month, day] = (first.length === 4 ? [first, middle, last] : [last, middle, first]).map(Number);
  const [
    ,
    hours,
    minutes,
    seconds = "0",
    fraction = "",
    half = "",
    zone = "",
    sign,
    zoneHours = "0",
    zoneMinutes = "0",
  ] = clock;
  const hour = half === "" ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const midnight = new Date(Date.UTC(year, month - 1, day));
  const isDate = year >= 1900 && midnight.getUTCMonth() === month - 1 && midnight.getUTCDate() === day;
  if (!isDate || Number(hours) > (half === "" ? 23 : 12) || Number(minutes) > 59 || Number(seconds) > 59)
    return undefined;
  const offsetMinutes = (sign === "-" ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return {
    seconds: midnight.getTime() / 1000 + hour * 3600 + (Number(minutes) - offsetMinutes) * 60 + Number(seconds),
    nanos: Number(fraction.padEnd(9, "0")),
    isZoneAssumed: zone === "",
  };
}

function badTime(text: string, why: string): LineFault {
  return {
    code: "bad-time",
    reason: `expected a Unix time or a date such as 2024-12-31 23:59:00, found ${excerpt(text)}${why}`,
  };
}
