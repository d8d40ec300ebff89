import type { Ticks } from "../../core/units.ts";
import { isImmediate } from "../../model/order-flags.ts";
import type { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";

/** Something that wants to trade the lots of one agent's position. A part of a large order counts as that order. */
export interface Closer {
  /** A `stop` has been triggered, and a `restingStop` waits at the exchange. A `plain` order may open a position too. */
  readonly kind: "flatten" | "windowEnd" | "stop" | "restingStop" | "target" | "reduceOnly" | "plain";
  /** How bad a price it accepts: see `reachAt`. */
  readonly reach: number;
  /** Whether it may stay in the book. */
  readonly rests: boolean;
  /** Whether it would trade at once. */
  readonly takes?: boolean;
}

export const FLATTEN: Closer = { kind: "flatten", reach: Infinity, rests: false };
export const RESTING_STOP: Closer = { kind: "restingStop", reach: -Infinity, rests: true };
export const WINDOW_END: Closer = { kind: "windowEnd", reach: Infinity, rests: false };

/**
 * Who closes a position when there are not enough lots for both. This is the only ranking. The loser is cut or
 * canceled if it works already; otherwise it waits, or is denied.
 */
export function givesWay(one: Closer, to: Closer): boolean {
  // It comes back for whatever the other one leaves.
  if (one.kind === "restingStop") return to.kind !== "restingStop" && !givesWay(to, one);
  switch (to.kind) {
    case "flatten":
    case "stop":
      return !isUrgent(one) || one.reach < to.reach;
    case "windowEnd":
      return one.rests;
    case "restingStop":
      // The target waits at the desk until the price is there.
      return one.kind === "target" && one.takes !== true;
    case "target":
      return false;
    case "reduceOnly":
      return one.rests && one.reach < to.reach && (one.kind !== "plain" || to.takes === true);
    case "plain":
      // If the plain order traded first, the other one would open a position.
      return one.kind !== "plain" && one.reach <= to.reach;
  }
}

/** Of two orders on one side, the one with the greater reach can trade whenever the other can. */
export function reachAt(side: Side, limitTicks: Ticks | undefined): number {
  if (limitTicks === undefined) return Infinity;
  return side === Side.buy ? limitTicks : 0 - limitTicks;
}

interface Terms {
  readonly side: Side;
  readonly limitTicks: Ticks | undefined;
  readonly timeInForce?: TimeInForce | undefined;
  readonly reduceOnly?: boolean | undefined;
}

/** An agent's own order. */
export function closerOf(order: Terms, takes = false): Closer {
  const kind = order.reduceOnly === true ? "reduceOnly" : "plain";
  return { kind, reach: reachAt(order.side, order.limitTicks), rests: mayRest(order), takes };
}

export function mayRest({ limitTicks, timeInForce }: Pick<Terms, "limitTicks" | "timeInForce">): boolean {
  return limitTicks !== undefined && !isImmediate(timeInForce);
}

function isUrgent({ kind }: Closer): boolean {
  return kind === "stop" || kind === "flatten" || kind === "windowEnd";
}
