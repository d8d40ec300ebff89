import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";
import { clockMsOf, clockOf, clockText, daysSinceMonday } from "../../core/trading-days.ts";
import type { SessionHours } from "../bar-types.ts";
import { type Block, RowSlot } from "../series/row-spool.ts";
import { calendarOf, EVENING_MS, SATURDAY, SUNDAY, usualClockOf } from "./time-zones.ts";

/** A shorter pause is a break within a session. */
const NIGHT_MS = 6 * HOUR_MS;
/** A shorter pause is no break at all. */
const LUNCH_MS = 30 * MINUTE_MS;
/** The first trade may come a little after the opening. */
const LEEWAY_MS = 5 * MINUTE_MS;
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
  /** The ends of the shorter pauses within them. */
  readonly reopenings: number[];
  /** For those that begin with a candle that is cut short: the opening of the next one. */
  readonly secondOpenings: number[];
}

/**
 * The hours of a market that closes, as the pauses between its trades or short candles show them.
 * @returns undefined if it opens at no regular time
 */
export function sessionHoursOf(blocks: () => Iterable<Block>, market: Market): SessionHours | undefined {
  const stretches = stretchesOf(blocks(), market.intervalMs);
  const hours = usualHoursOf(stretches, blocks, market);
  return hours === undefined || reachesSaturdays(stretches, hours) ? undefined : hours;
}

function usualHoursOf(stretches: Stretches, blocks: () => Iterable<Block>, market: Market): SessionHours | undefined {
  const { intervalMs } = market;
  const { openings, reopenings, secondOpenings } = stretches;
  const usual = usualClockOf(openings, market, (zone, clockMs) => fitsOneDay(stretches, zone, clockMs));
  if (usual === undefined) return undefined;
  const { timeZone, clockMs } = usual;
  const dailyClockOf = (instants: readonly number[]): number | undefined =>
    mostDaysClockOf(instants, timeZone, openings.length);

  // Some sources cut only a session's first candle short, as in 09:30, 10:00, 11:00. Bars must begin with a candle.
  const secondMs = dailyClockOf(secondOpenings);
  const opensMs = secondMs === undefined ? clockMs : secondMs - intervalMs;
  if (opensInEvening(openings, timeZone, clockMs)) {
    const opens = clockText(intervalMs < HOUR_MS ? opensMs - (opensMs % HOUR_MS) : opensMs);
    const breakFrom = breakBeforeEvening(blocks(), { timeZone, opens, intervalMs });
    return { timeZone, opens, dayEnds: opens, ...(breakFrom !== undefined && { breakFrom }) };
  }
  const closesMs = latestCloseMs(stretches, timeZone);
  if (closesMs <= opensMs || closesMs >= DAY_MS) return { timeZone, opens: clockText(opensMs) };
  const reopensMs = dailyClockOf(reopenings);
  const afternoon = reopensMs !== undefined && { reopens: clockText(reopensMs) };
  return { timeZone, opens: clockText(opensMs), ...afternoon, breakFrom: clockText(closesMs) };
}

/** Whether sessions that open at that local time belong to the next day: they open on Sundays, and not on Fridays. */
export function opensInEvening(openings: readonly number[], timeZone: string, clockMs: number): boolean {
  const calendar = calendarOf(timeZone);
  const countOn = (weekday: number): number =>
    openings.filter((timeMs) => daysSinceMonday(calendar.dayNumber(timeMs)) === weekday).length;
  return clockMs >= EVENING_MS && countOn(SUNDAY) > 4 * countOn(FRIDAY);
}

/** Long candles that are aligned in UTC begin before the week does and end after it, so they do not show its hours. */
function reachesSaturdays({ closes }: Stretches, { timeZone, dayEnds }: SessionHours): boolean {
  const calendar = calendarOf({
    timeZone,
    ...(dayEnds !== undefined && { session: { open: dayEnds, close: dayEnds } }),
  });
  const weekdays = closes.map((closeMs) => daysSinceMonday(calendar.dayNumber(closeMs - 1)));
  const countOn = (weekday: number): number => weekdays.filter((each) => each === weekday).length;
  return countOn(SATURDAY) > countOn(FRIDAY) / 3;
}

function stretchesOf(blocks: Iterable<Block>, intervalMs: number): Stretches {
  const found: Stretches = { openings: [], closes: [], reopenings: [], secondOpenings: [] };
  let endMs = -Infinity;
  let wasOpening = false;
  for (const { [RowSlot.time]: times } of blocks) {
    for (let row = 0; row < times.length; row++) {
      const pauseMs = times[row] - endMs;
      const roughMs = Math.floor(times[row] / LEEWAY_MS) * LEEWAY_MS;
      if (pauseMs >= NIGHT_MS) {
        if (found.openings.length > 0) found.closes.push(endMs);
        found.openings.push(roughMs);
      } else if (pauseMs >= LUNCH_MS) found.reopenings.push(roughMs);
      else if (wasOpening && pauseMs < 0 && intervalMs > 0) found.secondOpenings.push(times[row]);
      wasOpening = pauseMs >= NIGHT_MS;
      endMs = times[row] + Math.max(1, intervalMs);
    }
  }
  found.closes.push(endMs);
  return found;
}

/** The local time of day that these instants have on more than half of the days, if there is one. */
function mostDaysClockOf(instants: readonly number[], timeZone: string, days: number): number | undefined {
  const calendar = calendarOf(timeZone);
  const byClock = Map.groupBy(instants, (timeMs) => clockOf(timeMs + calendar.offsetMs(timeMs)));
  return [...byClock].find(([, alike]) => alike.length > days / 2)?.[0];
}

/** The time from which no row lies in the rest of a day that ends in the evening; undefined if it trades to the end. */
function breakBeforeEvening(
  blocks: Iterable<Block>,
  { timeZone, opens, intervalMs }: Pick<SessionHours, "timeZone" | "opens"> & Pick<Market, "intervalMs">,
): string | undefined {
  const calendar = calendarOf({ timeZone, session: { open: opens, close: opens } });
  let restMs = DAY_MS;
  for (const { [RowSlot.time]: times } of blocks)
    for (let row = 0; row < times.length; row++)
      restMs = Math.min(restMs, calendar.dayOf(times[row]).endMs - times[row] - Math.max(1, intervalMs));
  return restMs < LUNCH_MS ? undefined : clockText(clockMsOf(opens) - Math.floor(restMs / MINUTE_MS) * MINUTE_MS);
}

/** In a far zone, midnight would cut each session in two. */
function fitsOneDay({ openings, closes }: Stretches, timeZone: string, clockMs: number): boolean {
  if (opensInEvening(openings, timeZone, clockMs)) return true;
  const calendar = calendarOf(timeZone);
  const cut = openings.filter((openMs, at) => calendar.dayNumber(openMs) < calendar.dayNumber(closes[at] - 1));
  // A market that trades through the week's nights begins its week with a day.
  return cut.length <= openings.length / 2 || clockMs < 2 * HOUR_MS;
}

/** @returns a time of day, or more than a day if a stretch lasts beyond midnight */
function latestCloseMs({ openings, closes }: Stretches, timeZone: string): number {
  const calendar = calendarOf(timeZone);
  return closes.reduce((latestMs, closeMs, at) => {
    const sinceMidnightMs = closeMs + calendar.offsetMs(closeMs) - calendar.dayNumber(openings[at]) * DAY_MS;
    return Math.max(latestMs, Math.ceil(sinceMidnightMs / MINUTE_MS) * MINUTE_MS);
  }, 0);
}
