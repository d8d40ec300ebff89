import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { clockOf, clockText, daysSinceMonday } from "../../core/trading-days.ts";
import type { SessionHours } from "./bar-types.ts";
import { type Block, RowSlot } from "./row-spool.ts";
import { calendarOf, EVENING_MS, usualClockOf } from "./time-zones.ts";

/** A shorter pause is a break within a session. */
const NIGHT_MS = 6 * HOUR_MS;
/** The first trade may come a little after the opening. */
const LEEWAY_MS = 5 * 60_000;
const SUNDAY = 6;
const FRIDAY = 4;

interface Market {
  readonly intervalMs: number;
  readonly timeZone: string | undefined;
  /** Whether the user has named the zone. That of a file may be its exporter's. */
  readonly isZoneStated: boolean;
}

/** The stretches of rows between nights or weekends. */
interface Stretches {
  readonly openings: number[];
  readonly closes: number[];
}

/**
 * The hours of a market that closes, as the pauses between its trades or short candles show them.
 * @returns undefined if it opens at no regular time
 */
export function sessionHoursOf(blocks: Iterable<Block>, market: Market): SessionHours | undefined {
  const stretches = stretchesOf(blocks, market.intervalMs);
  const usual = usualClockOf(stretches.openings, market, (zone, clockMs) => fitsOneDay(stretches, zone, clockMs));
  if (usual === undefined) return undefined;
  const { timeZone, clockMs } = usual;
  const inEvening = opensInEvening(stretches.openings, timeZone, clockMs);
  const opensMs = inEvening && market.intervalMs < HOUR_MS ? clockMs - (clockMs % HOUR_MS) : clockMs;
  const opens = clockText(onGridOfRows(opensMs, stretches, timeZone, market.intervalMs));
  if (inEvening) return { timeZone, opens, dayEnds: opens };
  const closesMs = latestCloseMs(stretches, timeZone);
  return { timeZone, opens, ...(closesMs > opensMs && closesMs < DAY_MS && { breakFrom: clockText(closesMs) }) };
}

/** Whether sessions that open at that local time belong to the next day: they open on Sundays, and not on Fridays. */
export function opensInEvening(openings: readonly number[], timeZone: string, clockMs: number): boolean {
  const calendar = calendarOf(timeZone);
  const countOn = (weekday: number): number =>
    openings.filter((timeMs) => daysSinceMonday(calendar.dayNumber(timeMs)) === weekday).length;
  return clockMs >= EVENING_MS && countOn(SUNDAY) > 4 * countOn(FRIDAY);
}

function stretchesOf(blocks: Iterable<Block>, intervalMs: number): Stretches {
  const openings: number[] = [];
  const closes: number[] = [];
  let endMs = -Infinity;
  for (const { [RowSlot.time]: times } of blocks) {
    for (let row = 0; row < times.length; row++) {
      if (times[row] - endMs >= NIGHT_MS) {
        if (openings.length > 0) closes.push(endMs);
        openings.push(Math.floor(times[row] / LEEWAY_MS) * LEEWAY_MS);
      }
      endMs = times[row] + Math.max(1, intervalMs);
    }
  }
  closes.push(endMs);
  return { openings, closes };
}

/** In a far zone, midnight would cut each session in two. */
function fitsOneDay({ openings, closes }: Stretches, timeZone: string, clockMs: number): boolean {
  if (opensInEvening(openings, timeZone, clockMs)) return true;
  const calendar = calendarOf(timeZone);
  const cut = openings.filter((openMs, at) => calendar.dayNumber(openMs) < calendar.dayNumber(closes[at] - 1));
  // A market that trades through the week's nights begins its week with a day.
  return cut.length <= openings.length / 2 || clockMs < 2 * HOUR_MS;
}

/** Some sources cut only a session's first candle short, as in 09:30, 10:00, 11:00. Bars must begin with a candle. */
function onGridOfRows(opensMs: number, { closes }: Stretches, timeZone: string, intervalMs: number): number {
  if (intervalMs === 0 || HOUR_MS % intervalMs !== 0) return opensMs;
  const closeMs = closes[Math.floor((closes.length - 1) / 2)];
  const closesMs = clockOf(closeMs + calendarOf(timeZone).offsetMs(closeMs));
  return opensMs - (clockOf(opensMs - closesMs) % intervalMs);
}

/** @returns a time of day, or more than a day if a stretch lasts beyond midnight */
function latestCloseMs({ openings, closes }: Stretches, timeZone: string): number {
  const calendar = calendarOf(timeZone);
  const gridMs = 60_000;
  return closes.reduce((latestMs, closeMs, at) => {
    const sinceMidnightMs = closeMs + calendar.offsetMs(closeMs) - calendar.dayNumber(openings[at]) * DAY_MS;
    return Math.max(latestMs, Math.ceil(sinceMidnightMs / gridMs) * gridMs);
  }, 0);
}
