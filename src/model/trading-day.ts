import type { Nanos } from "../core/units.ts";
import { NS_PER_DAY } from "../core/units.ts";

/** The first end of a trading day after `nowNs`, given the end of any one day. */
export function nextDayEndNs(nowNs: Nanos, dayEndNs: Nanos): Nanos {
  return dayEndNs + (Math.floor((nowNs - dayEndNs) / NS_PER_DAY) + 1) * NS_PER_DAY;
}
