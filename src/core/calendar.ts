import { DAY_MS, type Period, WEEK_MS } from "./bar-interval.ts";
import { UserError } from "./errors.ts";
import { clockMsOf, type DayRules, daysSinceMonday, TradingDays } from "./trading-days.ts";

export type { Period } from "./bar-interval.ts";

/** By day. Tables name the same few thousand days again and again, and `Date` takes a microsecond for each. */
const dates = new Map<number, string>();
/** All calendars of a zone share what Intl has answered, and so do all runs of a sweep. */
const offsetsByZone = new Map<string, DayRules["offsetMs"]>([["UTC", () => 0]]);

export interface CalendarOptions {
  /** An IANA name such as "America/New_York". UTC by default. */
  readonly timeZone?: string | undefined;
  /** Trading days a year: 365 (the default) or, for markets that close, 252. Below 365, days without data are skipped. */
  readonly periodsPerYear?: number | undefined;
  /** Whether Sunday's hours belong to Monday, as for currencies and futures. */
  readonly opensOnSundays?: boolean | undefined;
  /** Local hours, such as "09:30" to "16:00". If `open` is not before `close`, the session opens on the day before. */
  readonly session?: { readonly open: string; readonly close: string } | undefined;
  /** Without them, bars shorter than a day are aligned in UTC. */
  readonly shortBars?: ShortBars | undefined;
}

/** The local times from which bars shorter than a day count, count anew after lunch, and at which the last one ends. */
export interface ShortBars {
  readonly from: string;
  readonly againFrom?: string | undefined;
  readonly until?: string | undefined;
}

/** Trading days in a named time zone, by this machine's rules for it. It knows no holidays. */
export class Calendar extends TradingDays {
  readonly timeZone: string;
  readonly periodsPerYear: number;
  readonly #openMs: number;
  readonly #closeMs: number;

  /** @throws {UserError} if the time zone is unknown or a session time is malformed */
  constructor({ timeZone = "UTC", periodsPerYear = 365, session, opensOnSundays, shortBars }: CalendarOptions = {}) {
    const openMs = parseClock(session?.open ?? "00:00");
    const closeMs = parseClock(session?.close ?? "24:00") || DAY_MS;
    super({
      offsetMs: offsetsIn(timeZone),
      dayEndMs: openMs < closeMs ? DAY_MS : closeMs,
      opensMs: shortBars && parseClock(shortBars.from),
      reopensMs: shortBars?.againFrom === undefined ? undefined : parseClock(shortBars.againFrom),
      restsOnWeekends: periodsPerYear < 365,
      closesMs: shortBars?.until === undefined ? undefined : parseClock(shortBars.until),
      opensOnSundays,
    });
    this.timeZone = timeZone;
    this.periodsPerYear = periodsPerYear;
    this.#openMs = openMs;
    this.#closeMs = closeMs;
  }

  /** The trading days from Monday to Sunday around an instant. */
  weekOf(timeMs: number): Period {
    return this.periodOf(timeMs, WEEK_MS);
  }

  /** The session that is open at an instant, if any. Markets with fewer than 365 days close on weekends. */
  sessionOf(timeMs: number): Period | undefined {
    const day = this.dayNumber(timeMs);
    if (this.periodsPerYear < 365 && daysSinceMonday(day) >= 5) return undefined;
    const startMs = this.openingOf(day, this.#openMs);
    const endMs = this.closeOf(day, this.#closeMs);
    return timeMs >= startMs && timeMs < endMs ? { startMs, endMs } : undefined;
  }

  /** The trading day's date, as YYYY-MM-DD. */
  dateOf(timeMs: number): string {
    return dateOfDay(this.dayNumber(timeMs));
  }
}

/** The date of a day that is counted from 1970, as YYYY-MM-DD. */
export function dateOfDay(dayNumber: number): string {
  let date = dates.get(dayNumber);
  if (date === undefined) {
    date = new Date(dayNumber * DAY_MS).toISOString().slice(0, 10);
    dates.set(dayNumber, date);
  }
  return date;
}

function offsetsIn(timeZone: string): DayRules["offsetMs"] {
  let offsets = offsetsByZone.get(timeZone);
  if (offsets === undefined) {
    // The first use of Intl takes longer than reading a year of candles.
    offsets = timeZone === "UTC" ? (): number => 0 : rememberedOffsets(timeZone);
    offsetsByZone.set(timeZone, offsets);
  }
  return offsets;
}

function rememberedOffsets(timeZone: string): DayRules["offsetMs"] {
  const format = offsetFormat(timeZone);
  // By UTC day, because Intl takes microseconds for each answer.
  const midnightOffsets = new Map<number, number>();
  const atMidnight = (day: number): number => {
    let offsetMs = midnightOffsets.get(day);
    if (offsetMs === undefined) {
      offsetMs = readOffset(format, day * DAY_MS);
      midnightOffsets.set(day, offsetMs);
    }
    return offsetMs;
  };
  return (timeMs) => {
    const day = Math.floor(timeMs / DAY_MS);
    const offsetMs = atMidnight(day);
    return offsetMs === atMidnight(day + 1) ? offsetMs : readOffset(format, timeMs);
  };
}

function offsetFormat(timeZone: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch {
    throw new UserError(`unknown time zone ${JSON.stringify(timeZone)}: expected a name such as America/New_York`);
  }
}

function readOffset(format: Intl.DateTimeFormat, timeMs: number): number {
  const match = /GMT([+-])(\d\d:\d\d)/.exec(format.format(timeMs));
  if (match === null) return 0;
  return match[1] === "-" ? -parseClock(match[2]) : parseClock(match[2]);
}

function parseClock(text: string): number {
  const clockMs = clockMsOf(text);
  if (Number.isNaN(clockMs))
    throw new UserError(`invalid session time ${JSON.stringify(text)}: expected hours and minutes, such as 09:30`);
  return clockMs;
}
