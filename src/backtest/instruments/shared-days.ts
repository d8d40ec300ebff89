// A daily candle is stamped from midnight to midnight, but its exchange trades only in between. So Tokyo opens after New
// York has closed, although its candle begins before New York's ends. A table's backtest plays such candles as one day.
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import type { BarChunk, Bars } from "../../data/bar-types.ts";
import { calendarOf } from "../../data/time/time-zones.ts";
import type { Calendar } from "../../core/calendar.ts";
import type { MarketTerms } from "./market-terms.ts";

/** The local hours by which an exchange's opening and close are compared with those of others. */
const OPENS_MS = 10 * HOUR_MS;
const CLOSES_MS = 16 * HOUR_MS;
/** A day in January and one in July, which show both offsets of a zone that has summer time. */
const SEASON_DAYS = [19_732, 19_914];

/** The runs of a sweep share the moved markets, and with them all that is kept for each. */
const known = new WeakMap<MarketTerms, { readonly calendar: Calendar; readonly terms: MarketTerms }>();

/**
 * Moves the daily candles of these markets onto the days of the one that ends last. A market that really opens before
 * another has closed, as Sydney does beside a coin, keeps its own days, so that it never trades on a later price.
 * @returns the markets that have moved, each with what takes its place
 */
export function onSharedDays(traded: readonly MarketTerms[]): Map<MarketTerms, MarketTerms> {
  const moved = new Map<MarketTerms, MarketTerms>();
  if (!traded.every((terms) => hasRowsOfDays(terms))) return moved;
  const lastClosesMs = SEASON_DAYS.map((day) => Math.max(...traded.map((terms) => closeOn(terms, day))));
  const fitting = traded.filter((terms) =>
    SEASON_DAYS.every((day, at) => openingOn(terms, day + 1) >= lastClosesMs[at]),
  );
  if (fitting.length === 0) return moved;

  const endOf = (terms: MarketTerms): number => plainDaysOf(terms).closeOf(SEASON_DAYS[0]);
  const last = fitting.reduce((latest, each) => (endOf(each) > endOf(latest) ? each : latest));
  for (const terms of fitting) if (plainDaysOf(terms) !== plainDaysOf(last)) moved.set(terms, movedOnto(terms, last));
  return moved;
}

/** A market's days, with Sunday as a day of its own. */
export function plainDaysOf({ days: { timeZone = "UTC", session } }: MarketTerms): Calendar {
  return calendarOf({ timeZone, session });
}

/** Makes a function from a time at which two days meet in a backtest to the one at which they do in the market's zone. */
export function ownTimesOf(terms: MarketTerms): (timeMs: number) => number {
  return terms.movedFrom === undefined ? (timeMs) => timeMs : shift(plainDaysOf(terms), plainDaysOf(terms.movedFrom));
}

function hasRowsOfDays(terms: MarketTerms): boolean {
  const { intervalMs, firstMs } = terms.bars;
  return intervalMs >= DAY_MS && plainDaysOf(terms).dayOf(firstMs).startMs === firstMs;
}

function restsAtNight({ hasSessions, kind, days }: MarketTerms): boolean {
  return (hasSessions || kind === "share") && days.session === undefined;
}

function openingOn(terms: MarketTerms, day: number): number {
  return plainDaysOf(terms).closeOf(day - 1) + (restsAtNight(terms) ? OPENS_MS : 0);
}

function closeOn(terms: MarketTerms, day: number): number {
  return plainDaysOf(terms).closeOf(day, restsAtNight(terms) ? CLOSES_MS : undefined);
}

function movedOnto(terms: MarketTerms, last: MarketTerms): MarketTerms {
  const shared = plainDaysOf(last);
  const before = known.get(terms);
  if (before?.calendar === shared) return before.terms;

  const move = shift(plainDaysOf(terms), shared);
  const { timeZone, session } = last.days;
  const days = { ...terms.days, timeZone, session };
  const calendar = calendarOf(days);
  const moved: MarketTerms = {
    ...terms,
    movedFrom: terms,
    bars: { ...movedBars(terms.bars, move), timeZone, session: last.bars.session },
    survey: { ...terms.survey, lastMs: move(terms.survey.lastMs) },
    days,
    calendar,
    periodOf: calendar.periodOf,
    lastCloseBy: calendar.lastCloseBy,
    membership: terms.membership?.map(({ startMs, endMs }) => ({ startMs: move(startMs), endMs: move(endMs) })),
    actions: terms.actions.map((action) => ({ ...action, timeMs: move(action.timeMs) })),
  };
  known.set(terms, { calendar: shared, terms: moved });
  return moved;
}

function movedBars(bars: Bars, move: (timeMs: number) => number): Bars {
  // Rows move by less than a day, and a reader passes over those that it gets too early.
  const moving = (chunksFrom: Bars["chunks"]): Bars["chunks"] =>
    function* (fromMs = -Infinity): Generator<BarChunk> {
      for (const chunk of chunksFrom(fromMs - DAY_MS)) yield { ...chunk, openMs: chunk.openMs.map(move) };
    };
  return {
    ...bars,
    firstMs: move(bars.firstMs),
    lastMs: move(bars.lastMs),
    settledMs: bars.settledMs && move(bars.settledMs),
    chunks: moving((fromMs) => bars.chunks(fromMs)),
    allChunks: moving((fromMs) => bars.allChunks?.(fromMs) ?? bars.chunks(fromMs)),
  };
}

/** Makes a function from the start of a date in one calendar to its start in another. */
function shift(from: Calendar, to: Calendar): (timeMs: number) => number {
  return (timeMs) => (Number.isFinite(timeMs) ? to.closeOf(from.dayNumber(timeMs + DAY_MS / 2) - 1) : timeMs);
}
