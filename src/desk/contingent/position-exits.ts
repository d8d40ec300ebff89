import type { Lots } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { isTriggered, isWaitingLimit } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import { pricesOfLegs } from "../model/exit-prices.ts";
import type { ExitPrices } from "../model/exit-prices.ts";
import type { ExitUpdate } from "../model/position-plan.ts";
import type { Holder } from "../order-path/closing-orders.ts";
import type { ContingentOrders } from "./contingent-orders.ts";

export interface HeldPosition extends Holder {
  /** Negative when short. */
  readonly lots: Lots;
}

/** The slices of a position's plan, and the stops that stand alone, oldest first. */
export function exitsOf(orders: ContingentOrders, { agent, market, lots }: HeldPosition): readonly ContingentOrder[] {
  if (lots === 0) return [];
  const side = lots > 0 ? Side.sell : Side.buy;
  return [...orders.exitsOf(agent, market)].filter(
    (order) => order.lots > 0 && order.legs[0].side === side && !isWaitingLimit(order),
  );
}

export function pricesOf({ legs, lots }: ContingentOrder): ExitPrices {
  return pricesOfLegs(legs, lots);
}

/**
 * Hands `setExits` to the plan. Stops that stood alone end once the plan that has them is journaled.
 * @returns false if all of the position is being closed, or there is none
 */
export function updatePlan(orders: ContingentOrders, position: HeldPosition, update: ExitUpdate): boolean {
  const present = Object.keys(update.exits).length === 0 ? [] : exitsOf(orders, position);
  const alone = present.filter((order) => order.slice === undefined && !isTriggered(order));
  orders.plans.set(position, update, alone);
  for (const { number } of alone) orders.supersede(number);
  return orders.plans.open(position).slices.some(({ fired }) => fired === undefined);
}
