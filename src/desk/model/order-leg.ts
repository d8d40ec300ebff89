import type { Ticks } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { trailedStop } from "./exits.ts";

/** One of the ways in which a contingent order may trade. */
export interface Leg {
  readonly side: Side;
  /** It is sent when the price has come here; undefined for one that rests at the venue from the start. */
  triggerTicks: Ticks | undefined;
  /** The trigger follows the best price at this distance. */
  readonly trailTicks?: Ticks | undefined;
  /** Worst price; undefined for any. */
  readonly limitTicks: Ticks | undefined;
}

/** Its trigger once the market has been at this price. Only a trailing one moves, and never back. */
export function trailedTrigger(leg: Leg, bestTicks: Ticks): Ticks | undefined {
  const { side, triggerTicks, trailTicks } = leg;
  if (triggerTicks === undefined || trailTicks === undefined) return triggerTicks;
  return side === Side.sell
    ? Math.max(triggerTicks, trailedStop(1, bestTicks, leg))
    : Math.min(triggerTicks, trailedStop(-1, bestTicks, leg));
}

/** A stop at the market that every price reaches. */
export function reachedLeg(side: Side): Leg {
  return { side, limitTicks: undefined, triggerTicks: side === Side.buy ? 1 : PRICE_TICKS_MAX };
}
