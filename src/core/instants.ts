import type { Nanos } from "./units.ts";
import { NS_PER_DAY } from "./units.ts";

// Times are float64 nanoseconds. They are exact for 104 days and then coarsen, to 4 ns after a year and 64 ns after
// ten. From then on `timeNs + 1` may be `timeNs` again.

/** A hundred years: the end of what has none, as a number that JSON can hold. */
export const NEVER_NS: Nanos = 36_500 * NS_PER_DAY;

/** A time times this is more than half of the gap to its neighbours, so adding it rounds to exactly the next float. */
const OVER_HALF_A_GAP = 0.625 * Number.EPSILON;

/** The next whole time that can be told from this one. */
export function laterNs(timeNs: Nanos): Nanos {
  return timeNs + stepAt(timeNs);
}

/** The last whole time before this one. */
export function earlierNs(timeNs: Nanos): Nanos {
  return timeNs - stepAt(timeNs);
}

function stepAt(timeNs: Nanos): Nanos {
  return timeNs <= Number.MAX_SAFE_INTEGER || timeNs === Infinity ? 1 : timeNs * OVER_HALF_A_GAP;
}
