import type { Ticks } from "../../core/units.ts";
import { isPrice } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { Leg } from "../model/order-leg.ts";
import { trailedTrigger } from "../model/order-leg.ts";

/** Whether a market can have all of its prices. */
export function isSoundLeg({ triggerTicks = 1, trailTicks = 1, limitTicks = 1 }: Leg): boolean {
  return isPrice(triggerTicks) && isPrice(trailTicks) && isPrice(limitTicks);
}

/** Best prices of a market; 0 where a side is empty. */
export interface Touch {
  readonly bidTicks: Ticks;
  readonly askTicks: Ticks;
}

/**
 * Whether the opposite best price is at or beyond a leg's trigger. A sale is triggered by bids that have fallen, a
 * purchase by offers that have risen.
 */
export function isReached({ side, triggerTicks }: Leg, { bidTicks, askTicks }: Touch): boolean {
  if (triggerTicks === undefined) return false;
  return side === Side.sell ? bidTicks > 0 && bidTicks <= triggerTicks : askTicks >= triggerTicks;
}

/** A trailing leg's new trigger. @returns undefined if it is unchanged */
export function trailed(leg: Leg, { bidTicks, askTicks }: Touch): Ticks | undefined {
  const { side, triggerTicks, trailTicks } = leg;
  if (triggerTicks === undefined || trailTicks === undefined) return undefined;
  const bestTicks = side === Side.sell ? bidTicks : askTicks;
  const ticks = bestTicks > 0 ? trailedTrigger(leg, bestTicks) : triggerTicks;
  return ticks === triggerTicks ? undefined : ticks;
}

/** The prices between which nothing happens to a leg. */
export interface Calm {
  bidAbove: Ticks;
  bidBelow: Ticks;
  askAbove: Ticks;
  askBelow: Ticks;
}

export function allCalm(): Calm {
  return { bidAbove: -Infinity, bidBelow: Infinity, askAbove: -Infinity, askBelow: Infinity };
}

/** Narrows down the prices between which nothing happens, so that most quotes cost four comparisons. */
export function narrow(calm: Calm, { side, triggerTicks, trailTicks = Infinity }: Leg): void {
  if (triggerTicks === undefined) return;
  if (side === Side.sell) {
    calm.bidAbove = Math.max(calm.bidAbove, triggerTicks);
    calm.bidBelow = Math.min(calm.bidBelow, triggerTicks + trailTicks + 1);
  } else {
    calm.askBelow = Math.min(calm.askBelow, triggerTicks);
    calm.askAbove = Math.max(calm.askAbove, triggerTicks - trailTicks - 1);
  }
}

export function isCalm(calm: Calm, { bidTicks, askTicks }: Touch): boolean {
  const { bidAbove, bidBelow, askAbove, askBelow } = calm;
  return bidTicks > bidAbove && bidTicks < bidBelow && askTicks > askAbove && askTicks < askBelow;
}
