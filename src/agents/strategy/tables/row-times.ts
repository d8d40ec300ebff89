// Which row of a table a bar belongs to. Backtests and desks go by this one rule, and Python joins the markets by it.
import { DAY_MS, HOUR_MS, isWholeDays, type Period } from "../../../core/bar-interval.ts";
import { TradingDays } from "../../../core/trading-days.ts";
import type { Market } from "../../market.ts";
import type { Universe } from "../universe.ts";
import type { RowClock } from "./table-rows.ts";

/** A row that opens so long before a midnight belongs to the day that begins then. */
const EVE_MS = 8 * HOUR_MS;
const DAYS_OF_UTC = new TradingDays({ offsetMs: () => 0 });

export function rowClockOf(universe: Universe, market: Market): RowClock {
  return { timeZone: universe.traitsOf(market).timeZone ?? "UTC", hasDates: isWholeDays(universe.intervalMs) };
}

/** Makes a function from the opening of a market's bar to the time of its row. Bars of whole days go by their dates. */
export function rowTimesOf(
  universe: Pick<Universe, "intervalMs" | "traitsOf">,
  market: Market,
): (openMs: number) => number {
  if (!isWholeDays(universe.intervalMs)) return (openMs) => openMs;
  const { days = DAYS_OF_UTC } = universe.traitsOf(market);
  return (openMs) => days.dayNumber(openMs + EVE_MS) * DAY_MS;
}

/** The period of the market's bar that a row would show, if the market trades then. */
export function periodOfRow(universe: Universe, market: Market, rowMs: number): Period {
  const { intervalMs } = universe;
  const { periodOf, days = DAYS_OF_UTC } = universe.traitsOf(market);
  return periodOf(isWholeDays(intervalMs) ? days.daysFrom(rowMs / DAY_MS, 1).startMs : rowMs, intervalMs);
}

/** Whether the rows are dates that end at other times in some of these markets than in others. */
export function haveDatesApart(universe: Universe, markets: readonly Market[]): boolean {
  const [first, ...others] = markets.map((market) => rowClockOf(universe, market));
  return first.hasDates && others.some(({ timeZone }) => timeZone !== first.timeZone);
}
