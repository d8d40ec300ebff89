import type { Lots } from "../../core/units.ts";
import type { OwnOrder } from "./working-orders.ts";

/** Whether it is about to change the position, in one piece. */
export function isAtMarket({ order, isUnwanted }: OwnOrder): boolean {
  return (
    isUnwanted !== true && order.orderType === "market" && (order.algorithm ?? order.route ?? order.oco) === undefined
  );
}

export function directionOf({ order }: OwnOrder): 1 | -1 {
  return order.side === "buy" ? 1 : -1;
}

/** The position once the market orders among these have filled. An order with `size` counts as one lot. */
export function lotsAfter(heldLots: Lots, orders: readonly OwnOrder[]): Lots {
  return orders.filter(isAtMarket).reduce((lots, own) => {
    const room = own.order.reduceOnly === true ? Math.max(0, -directionOf(own) * lots) : Infinity;
    return lots + directionOf(own) * Math.min(room, own.leavesLots || 1);
  }, heldLots);
}
