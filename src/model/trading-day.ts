import type { Nanos } from "../core/units.ts";
import { NS_PER_DAY } from "../core/units.ts";

/** Where and when a market's days end, as in its description. */
export interface LocalDays {
  readonly timeZone: string | undefined;
  readonly dayEnds: string | undefined;
}

/** The end of any one day of 24 hours, or, for days in a time zone, what tells the first end after a time. */
export type DayEnd = Nanos | ((nowNs: Nanos) => Nanos);

/** The first end of a trading day after `nowNs`. */
export function nextDayEndNs(nowNs: Nanos, dayEndNs: DayEnd): Nanos {
  if (typeof dayEndNs !== "number") return dayEndNs(nowNs);
  return dayEndNs + (Math.floor((nowNs - dayEndNs) / NS_PER_DAY) + 1) * NS_PER_DAY;
}
