import type { Lots, Nanos } from "../../core/units.ts";
import type { OrderPlan, OrderRecord, PlannedReplace, ReplaceOutcome } from "../model/order-record.ts";
import type { OrderReplacement, VenueOrderEvent } from "../model/venue-port.ts";

type Status = Pick<Extract<VenueOrderEvent, { kind: "status" }>, "status" | "revision" | "terms">;

/** The most lots that may fill, whether or not the venue has applied the replace. */
export function fillableLots({ plan, replace }: OrderRecord): Lots {
  return Math.max(plan.qtyLots, replace?.qtyLots ?? 0);
}

/** It is known what came of a replace. */
export function endReplace(order: OrderRecord, outcome: ReplaceOutcome): void {
  if (outcome === "replaced" && order.replace !== undefined) order.plan = replacedPlan(order.plan, order.replace);
  order.replace = undefined;
}

function replacedPlan(plan: OrderPlan, { limitTicks, qtyLots, midHalfTicks }: PlannedReplace): OrderPlan {
  return { ...plan, limitTicks, worstTicks: limitTicks, qtyLots, midHalfTicks };
}

/**
 * The outcome of a pending replace according to a query's answer; undefined if it may still be in flight. A replace
 * that is not applied within the maximum transit time never will be.
 */
export function outcomeOf(
  { plan, replace, queriedNs }: OrderRecord,
  { status, revision = 0, terms }: Status,
  arrivalNs: Nanos,
): ReplaceOutcome | undefined {
  if (replace === undefined) return undefined;
  if (revision >= replace.revision) return "replaced";
  // Terms that the order had before prove nothing.
  if (terms !== undefined && areSame(terms, replace) && !areSame(terms, plan)) return "replaced";
  const { sentNs } = replace;
  if (terms?.mayChange === true && sentNs !== undefined) return undefined;
  const isOver = status === "done" || sentNs === undefined || queriedNs - sentNs > arrivalNs;
  return isOver ? "kept" : undefined;
}

function areSame(one: Omit<OrderReplacement, "revision">, other: Pick<OrderPlan, "limitTicks" | "qtyLots">): boolean {
  return one.limitTicks === other.limitTicks && one.qtyLots === other.qtyLots;
}
