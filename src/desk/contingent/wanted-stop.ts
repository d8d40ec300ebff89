import { NS_PER_SECOND } from "../../core/units.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { isTriggered, standsFor } from "../model/contingent-order.ts";
import type { ContingentOrder, MergedExit } from "../model/contingent-order.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { reachAt } from "../model/right-of-way.ts";
import type { RestingStop } from "../model/venue-port.ts";
import { openLotsOf } from "../order-path/yielding-orders.ts";

/** The least time between two stops for a position that grows, and for a trigger that trails. */
const GROW_NS = NS_PER_SECOND;
const TRAIL_NS = 5 * NS_PER_SECOND;

/** One stop for all of a position's exits that have the same prices, or that are merged. */
export interface WantedStop {
  /** The exit whose prices it has, and all that it stands for, that one first. */
  readonly exit: ContingentOrder;
  readonly exits: ContingentOrder[];
  readonly isMerged?: true;
  readonly stop: RestingStop;
  lots: Lots;
}

/**
 * Where the lots do not suffice for all stops, the lowest rank gets them: the stop that the price meets first. One that has been
 * triggered comes last, because it has its own order.
 */
export function rankOf({ exit, stop }: WantedStop): number {
  return isTriggered(exit) ? PRICE_TICKS_MAX : reachAt(exit.legs[0].side, stop.triggerTicks);
}

/** Whether a resting stop will do for now, so long after the last one was placed. */
export function serves(order: OrderRecord, wanted: WantedStop, ageNs: Nanos): boolean {
  const { exit, stop, lots } = wanted;
  const { stop: resting, part } = order.plan;
  const restingLots = openLotsOf([order]);
  if (resting === undefined || restingLots > lots) return false;
  if (!hasSameMembers(part?.merged, membersOf(wanted))) return false;
  const isOwn = part?.number === exit.number;
  if (isTriggered(exit)) return isOwn || standsFor(resting, stop);
  // The first fill of a list's target ends its stop.
  if (resting.targetTicks !== undefined && order.filledLots > 0) return false;
  // The exchange has sized a carried stop, so one of a known size takes its place.
  if (order.plan.carriedBy !== undefined) return false;
  if (restingLots < lots && ageNs >= GROW_NS) return false;
  const trails = exit.slice?.hasTrailed ?? exit.legs.some(({ trailTicks }) => trailTicks !== undefined);
  const mayLag = isOwn && trails && ageNs < TRAIL_NS;
  return resting.targetTicks === stop.targetTicks && (standsFor(resting, stop) || mayLag);
}

/** The agent's id, if it is a stop order of the agent's and not one of a position's exits. */
export function ownOrderIdOf({ slice, label }: ContingentOrder): number | undefined {
  return slice === undefined ? label?.orderId : undefined;
}

/** An agent's own stop order and its copy belong to each other, even if other stops have the same prices. */
export function mayStandFor({ plan }: OrderRecord, wanted: WantedStop, all: readonly WantedStop[]): boolean {
  const owner = all.find(({ exit }) => exit.number === plan.part?.number && ownOrderIdOf(exit) !== undefined);
  return owner === undefined ? ownOrderIdOf(wanted.exit) === undefined : owner === wanted;
}

/** What the journal keeps of a merged stop's exits; undefined for any other stop. */
export function membersOf({ exits, isMerged }: WantedStop): MergedExit[] | undefined {
  return (
    isMerged &&
    exits.map(({ number, slice, label }) => ({ number, orderId: slice === undefined ? (label?.orderId ?? 0) : 0 }))
  );
}

function hasSameMembers(ones: readonly MergedExit[] = [], others: readonly MergedExit[] = []): boolean {
  const numbers = new Set(ones.map(({ number }) => number));
  return ones.length === others.length && others.every(({ number }) => numbers.has(number));
}
