import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { TimeInForce } from "../../model/order-flags.ts";
import type { Exits } from "./exits.ts";
import { isStopReason } from "./order-label.ts";
import type { Leg } from "./order-leg.ts";
import { reachAt } from "./right-of-way.ts";
import type { Closer } from "./right-of-way.ts";
import type { Level, TargetLevel } from "./slice.ts";
import type { OrderHandling, OutgoingOrder, RestingStop } from "./venue-port.ts";
import type { ExitReason, OrderLabel } from "./order-label.ts";

/** Of which contingent order an order is a part, and which of its legs it is. */
export interface PartOf {
  readonly number: number;
  readonly leg: number;
  /** Why it closes a slice, if it fills as a stop or as a take-profit. */
  readonly stopReason?: ExitReason | undefined;
  readonly targetReason?: ExitReason | undefined;
  /** For a stop that rests for exits with different prices: all of them, in the order in which they take its fills. */
  readonly merged?: readonly MergedExit[] | undefined;
}

export interface MergedExit {
  readonly number: number;
  /** Its agent's id of it; 0 for a slice of a position's plan. */
  readonly orderId: number;
}

/** What a position's plan says of one of its slices. */
export interface SliceLevels {
  readonly fired: ExitReason | undefined;
  readonly stop: Level | undefined;
  readonly target: TargetLevel | undefined;
  readonly hasTrailed: boolean;
}

/**
 * An order that waits at the desk for a price, or has several ways to trade of which one cancels the others: stops,
 * OCO, and a bracket's exits. All legs share its lots, and only one of them is ever at a venue.
 */
export interface ContingentOrder {
  /** Exits have the number of the order that they belong to; others are counted down from -1. */
  readonly number: number;
  readonly agent: number;
  readonly market: number;
  readonly legs: readonly Leg[];
  /** Whether it does nothing but close what its agent holds. */
  readonly isExit: boolean;
  /** For the position that a stop entry opens. */
  readonly exits?: Exits | undefined;
  /** For a stop entry: the market's price when it was placed. */
  readonly decidedTicks?: Ticks | undefined;
  readonly label?: OrderLabel | undefined;
  /** IOC or FOK for a triggered leg that gets one attempt only. */
  readonly timeInForce?: TimeInForce | undefined;
  /** At a pool: how its swaps are to be sent. */
  readonly handling?: OrderHandling | undefined;
  /** When it ends by itself; never if left out. */
  readonly expiresNs?: Nanos | undefined;
  /** Whether it protects the present position only. Other exits that stand alone wait for the next one. */
  readonly endsWhenFlat?: true;
  /** An order that may still open that position. */
  readonly entry?: number;
  /** For a waiting limit order that is not reduce-only. It is an exit only while it fits the position. */
  readonly mayOpen?: boolean;
  /** Set if it stands for a slice of a position's plan, which alone changes it. */
  readonly slice?: SliceLevels;
  /** The remaining lots, shared by all legs. */
  lots: Lots;
  /** The leg that trades: one that rests does so from the start, the others wait; undefined where all wait. */
  active: number | undefined;
}

/** Whether it holds the exits of an entry order, whose number it shares. Stored journals rely on this numbering. */
export function isBracket({ number }: ContingentOrder): boolean {
  return number > 0;
}

/** Whether its trigger was reached: it goes to the venue, whatever was there before. */
export function isTriggered({ active, legs, slice }: ContingentOrder): boolean {
  return slice?.fired !== undefined || (active !== undefined && legs[active].triggerTicks !== undefined);
}

/** Whether a price has triggered it, and not a time limit or a person. */
export function isStopped(order: ContingentOrder): boolean {
  return order.slice === undefined ? isTriggered(order) : isStopReason(order.slice.fired);
}

/** Whether it is an agent's plain limit order, which waits at the desk because a stop needs its lots. */
export function isWaitingLimit({ slice, label, legs }: ContingentOrder): boolean {
  return slice === undefined && label !== undefined && legs.every(({ triggerTicks }) => triggerTicks === undefined);
}

/** Whether it offers a position at a target: as part of the position's exits, or as the limit of an OCO. */
export function isTakeProfit(order: ContingentOrder): boolean {
  return order.isExit && order.active !== undefined && !isTriggered(order) && !isWaitingLimit(order);
}

export function partOf({ number, slice }: ContingentOrder, leg: number): PartOf {
  if (slice === undefined) return { number, leg };
  return { number, leg, stopReason: slice.fired ?? slice.stop?.reason, targetReason: slice.target?.reason };
}

/** Whether a stop at an exchange has filled as a stop, and not at its target. */
export function isStopFill({ side, stop }: Pick<OutgoingOrder, "side" | "stop">, priceTicks: Ticks): boolean {
  if (stop === undefined) return false;
  return stop.targetTicks === undefined || reachAt(side, priceTicks) > reachAt(side, stop.targetTicks);
}

/** The leg that trades, or the first one while all wait. */
export function activeLeg({ legs, active }: ContingentOrder): Leg {
  return legs[active ?? 0];
}

/** Its place in the ranking of closing orders. */
export function claimOf(order: ContingentOrder): Closer {
  const { side, limitTicks } = activeLeg(order);
  const kind = isTriggered(order) ? "stop" : "target";
  return { kind, reach: reachAt(side, limitTicks), rests: limitTicks !== undefined };
}

/** Whether it is sent again until the position is closed. */
export function isRetried(order: ContingentOrder): boolean {
  return order.isExit && (order.timeInForce === undefined || !isTriggered(order));
}

/** The leg that rests at the venue while the others wait. */
export function restingLeg(legs: readonly Leg[]): number | undefined {
  const place = legs.findIndex(({ triggerTicks }) => triggerTicks === undefined);
  return place < 0 ? undefined : place;
}

/** Entries keep what an order was when they were written. */
export function copyOf(order: ContingentOrder): ContingentOrder {
  return { ...order, legs: order.legs.map((leg) => ({ ...leg })) };
}

/** The prices of an exit's stop and target; undefined if it has no stop that an exchange could keep for it. */
export function restingStopOf({ isExit, legs, timeInForce, slice, lots }: ContingentOrder): RestingStop | undefined {
  const { triggerTicks, limitTicks } = legs.find((leg) => leg.triggerTicks !== undefined) ?? {};
  if (
    !isExit ||
    triggerTicks === undefined ||
    timeInForce !== undefined ||
    legs.some(({ side }) => side !== legs[0].side)
  )
    return undefined;
  // A stop and its target share their lots at an exchange, so a partial target cannot go along.
  if ((slice?.target?.lots ?? lots) < lots) return { triggerTicks, limitTicks, targetTicks: undefined };
  return { triggerTicks, limitTicks, targetTicks: legs.find((leg) => leg.triggerTicks === undefined)?.limitTicks };
}

/** Whether a stop at the exchange has an exit's prices. It need not carry the target. */
export function standsFor(resting: RestingStop, exit: RestingStop | undefined): boolean {
  return (
    resting.triggerTicks === exit?.triggerTicks &&
    resting.limitTicks === exit.limitTicks &&
    (resting.targetTicks ?? exit.targetTicks) === exit.targetTicks
  );
}

/** Whether an order was sent for an exit, alone or merged with others. */
export function isPartOf(part: PartOf | undefined, { number }: { readonly number: number }): boolean {
  return part?.number === number || part?.merged?.some((member) => member.number === number) === true;
}

/** Divides the fill of a merged stop among its exits, given what each has left. The last one takes any excess. */
export function sharesOfMerged(qtyLots: Lots, leftLots: readonly Lots[]): Lots[] {
  let restLots = qtyLots;
  return leftLots.map((lots, place) => {
    const shareLots = place === leftLots.length - 1 ? restLots : Math.min(restLots, Math.max(0, lots));
    restLots -= shareLots;
    return shareLots;
  });
}
