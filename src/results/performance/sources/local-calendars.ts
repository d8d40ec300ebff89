import type { LocalDays } from "../../../model/trading-day.ts";
import type { CalendarOptions } from "../../../core/calendar.ts";

/** By symbol, for the markets of a desk or a simulation whose days are not those of UTC. */
export type MarketDays = Readonly<Record<string, LocalDays>>;

/** A market's days; undefined for those of UTC. */
export function calendarIn(all: MarketDays | undefined, symbol: string): CalendarOptions | undefined {
  if (all === undefined || !Object.hasOwn(all, symbol)) return undefined;
  const { timeZone, dayEnds } = all[symbol];
  return { timeZone, ...(dayEnds !== undefined && { session: { open: dayEnds, close: dayEnds } }) };
}

/** The days of the traded markets; undefined if all markets have those of UTC. */
export function marketCalendarsOf(
  all: MarketDays | undefined,
  traded: Iterable<string>,
): ReadonlyMap<string, CalendarOptions> | undefined {
  return all && new Map(Array.from(traded, (symbol) => [symbol, calendarIn(all, symbol) ?? {}]));
}

/** @returns undefined if all of them have the days of UTC */
export function marketDaysOf(markets: readonly (readonly [string, LocalDays | undefined])[]): MarketDays | undefined {
  const own = markets.flatMap(([symbol, days]) => (days === undefined ? [] : [[symbol, days] as const]));
  return own.length === 0 ? undefined : Object.fromEntries(own);
}
