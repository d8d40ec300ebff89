import type { Lots, Ticks } from "../../core/units.ts";
import type { NewOrder, SizedOrder } from "../new-order.ts";
import type { StrategyPort } from "./strategy-port.ts";
import type { OwnOrder } from "./working-orders.ts";

/** Sizes that go by the price or the equity differ by less than this from one close to the next. */
const SIZE_DRIFT_MAX = 0.1;

/** Whether it is about to change the position, in one piece. */
export function isAtMarket({ order, isUnwanted }: OwnOrder): boolean {
  return (
    isUnwanted !== true && order.orderType === "market" && (order.algorithm ?? order.route ?? order.oco) === undefined
  );
}

/** Whether it waits for the next close. */
export function isHeld({ phase }: OwnOrder): boolean {
  return phase.kind === "awaitingClose";
}

export function isUnsent({ phase }: OwnOrder): boolean {
  return phase.kind === "unsent";
}

export function isPaused({ phase }: OwnOrder): boolean {
  return phase.kind === "paused";
}

export function directionOf({ order }: OwnOrder): 1 | -1 {
  return order.side === "buy" ? 1 : -1;
}

/** The position once the market orders among these have filled. An order with `size` counts as one lot. */
export function lotsAfter(heldLots: Lots, orders: readonly OwnOrder[]): Lots {
  return orders.filter(isAtMarket).reduce((lots, own) => {
    const room = own.order.reduceOnly === true ? Math.max(0, -directionOf(own) * lots) : Infinity;
    return lots + directionOf(own) * Math.min(room, wantedLots(own) || 1);
  }, heldLots);
}

/** Whether the market orders among these end the present position, whatever they open afterwards. */
export function passesFlat(heldLots: Lots, orders: readonly OwnOrder[]): boolean {
  let lots = heldLots;
  for (const own of orders) {
    lots = lotsAfter(lots, [own]);
    if (heldLots !== 0 && lots * heldLots <= 0) return true;
  }
  return false;
}

/** What it is still to trade, over all of its attempts. */
export function wantedLots({ goal, change, filledLots, leavesLots }: OwnOrder): Lots {
  return goal?.leavesLots ?? (change === undefined ? leavesLots : change.qtyLots - filledLots);
}

/** The limit that it is to have. */
export function wantedTicks({ change, order }: OwnOrder): Ticks {
  return change?.priceTicks ?? order.priceTicks ?? 0;
}

/** Whether it is a limit order in one piece, without a trigger. Only those can be replaced. */
export function isPlainLimit(own: OwnOrder): boolean {
  const { orderType = "limit", algorithm, route } = own.order;
  return orderType === "limit" && (algorithm ?? route) === undefined && !isStopOrder(own);
}

/** Whether it gets one attempt only. */
export function isOnce({ order }: OwnOrder): boolean {
  return order.timeInForce === "IOC" || order.timeInForce === "FOK";
}

/** Whether it is meant to rest in the book. */
export function isResting(own: OwnOrder): boolean {
  return isPlainLimit(own) && !isOnce(own);
}

/** Whether it reduces a position at the market, and is repeated until it has. */
export function isWorkedSale({ goal, order, isUnwanted }: OwnOrder): boolean {
  return goal !== undefined && order.reduceOnly === true && isUnwanted !== true;
}

/**
 * A market order of `buy` or `sell` that only reduces is a partial close. One that adds is cut to the cash.
 * @param lots the position that the earlier market orders will leave
 */
export function termsOfTrade(
  own: OwnOrder,
  lots: Lots,
  port: Pick<StrategyPort, "canShort">,
): Pick<OwnOrder, "isFitted" | "order"> {
  const { market, order, leavesLots } = own;
  const closableLots = -directionOf(own) * lots;
  const cannotReverse = closableLots > 0 && port.canShort?.(market) === false;
  const isFitted = closableLots <= 0 && order.reduceOnly !== true;
  const onlyReduces = order.exits === undefined && (leavesLots <= closableLots || cannotReverse);
  return { isFitted, order: onlyReduces ? { ...order, reduceOnly: true } : order };
}

/** Whether a `close` of this position takes the place of a market order. */
export function yieldsToClose(own: OwnOrder, heldLots: Lots): boolean {
  const isBeingTried = isPaused(own) || (own.goal !== undefined && own.order.reduceOnly !== true && !isUnsent(own));
  return own.source === "target" || directionOf(own) * heldLots > 0 || isBeingTried;
}

export function isStopOrder({ order }: OwnOrder): boolean {
  return (order.triggerTicks ?? order.oco) !== undefined;
}

/** Whether a new market order asks for the same as one that is being tried, and has not filled at all. */
export function isRepeatedBy(own: OwnOrder, order: NewOrder | SizedOrder): boolean {
  const { goal, source, filledLots } = own;
  if (
    goal === undefined ||
    source === "target" ||
    source === "close" ||
    filledLots > 0 ||
    !isAtMarket(own) ||
    !("qtyLots" in order)
  )
    return false;
  const isSameKind = order.orderType === "market" && order.side === own.order.side && order.tag === own.order.tag;
  return isSameKind && Math.abs(order.qtyLots - goal.qtyLots) <= SIZE_DRIFT_MAX * goal.qtyLots;
}
