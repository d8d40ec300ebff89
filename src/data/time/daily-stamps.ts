import { DAY_MS } from "../../core/bar-interval.ts";
import { clockMsOf, clockText, daysSinceMonday } from "../../core/trading-days.ts";
import type { SessionHours } from "../bar-types.ts";
import { opensInEvening } from "./session-hours.ts";
import { calendarOf, EVENING_MS, usualClockOf } from "./time-zones.ts";

/** The stamps of an evening session may lie this far before its usual opening, where another zone's clocks have changed. */
const EARLY_MS = DAY_MS / 6;

/** Two rows a day apart may as well be all that is left of short candles. */
const STAMPS_MIN = 3;

/** What it means that daily candles are stamped with a time of day. */
export interface DailyStamps {
  readonly timeZone: string;
  /** Left out where days begin at midnight. */
  readonly session: SessionHours | undefined;
  /** The start of the trading day that a stamp names. */
  readonly startOf: (timeMs: number) => number;
  readonly note: string;
}

interface Market {
  readonly timeZone: string | undefined;
  readonly isZoneStated: boolean;
  readonly hasWeekends: boolean;
}

/**
 * Charts stamp a day with its session's opening, which for futures and currencies is on the evening before. Others stamp
 * it with its close.
 * @returns undefined where the stamps are the starts of calendar days, or follow no rule
 */
export function dailyStampsOf(stamps: readonly number[], market: Market): DailyStamps | undefined {
  const usual = stamps.length < STAMPS_MIN ? undefined : usualClockOf(stamps, market);
  if (usual === undefined || usual.clockMs === 0) return undefined;
  const { timeZone, clockMs } = usual;
  const time = clockText(clockMs);
  const inEvening = market.hasWeekends ? clockMs >= EVENING_MS : opensInEvening(stamps, timeZone, clockMs);
  // A market that never closes really has days from that time to the same time.
  if (market.hasWeekends && !inEvening) return undefined;
  // Sunday evening is nobody's close, and a candle that opens then must not end at that midnight.
  const hasSundays = stamps.some((timeMs) => daysSinceMonday(calendarOf(timeZone).dayNumber(timeMs)) === 6);
  if (!inEvening && clockMs >= EVENING_MS && hasSundays) return undefined;

  const session = inEvening ? { timeZone, opens: time, dayEnds: time } : undefined;
  const calendar = calendarOf({ timeZone, ...(inEvening && { session: { open: time, close: time } }) });
  const startOf = (timeMs: number): number => calendar.dayOf(inEvening ? timeMs + EARLY_MS : timeMs).startMs;
  if (new Set(stamps.map((timeMs) => startOf(timeMs))).size < stamps.length) return undefined;
  const note = inEvening
    ? `Each day opens on the evening before, at ${time} in ${timeZone}: --stamps open dates a candle by its time instead.`
    : `Days are stamped ${time} in ${timeZone}, and count from midnight to midnight there: --stamps open keeps the times.`;
  return { timeZone, session, startOf, note };
}

/** How long before the midnight of its date a trading day begins. */
export function eveMsOf(session: SessionHours | undefined): number {
  return session?.dayEnds === undefined ? 0 : DAY_MS - clockMsOf(session.dayEnds);
}
