import type { Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { type Reference, midHalfTicks } from "./reference.ts";

/** Up to this share of the bid, a spread is narrow, and its mid is a price that both sides vouch for. */
const NARROW_SPREAD = 0.02;

export function hasNarrowSpread({ bidTicks, askTicks }: Reference): boolean {
  return bidTicks > 0 && askTicks > 0 && askTicks - bidTicks <= Math.max(1, bidTicks * NARROW_SPREAD);
}

/**
 * A market's price, as far as its book can be believed; 0 if there is none. It is the mid, unless one side has been swept
 * or withdrawn. Then it is the last mid of a narrow spread, moved only as far as the best bid and ask force it. So it
 * follows a fall of the market, but not a hole in the book.
 */
export function goingTicks(reference: Reference): Ticks {
  const { bidTicks, askTicks, narrowMidHalfTicks = 0 } = reference;
  if (narrowMidHalfTicks === 0 || hasNarrowSpread(reference))
    return midHalfTicks(reference) / 2 || bidTicks || askTicks;
  return Math.min(Math.max(narrowMidHalfTicks / 2, bidTicks), askTicks || Infinity);
}

/** The price at which a stop entry is meant to trade: its trigger, unless the price was beyond that when it was placed. */
export function stopEntryTicks(side: Side, triggerTicks: Ticks, decidedTicks: Ticks | undefined): Ticks {
  return (side === Side.buy ? Math.max : Math.min)(triggerTicks, decidedTicks || triggerTicks);
}
