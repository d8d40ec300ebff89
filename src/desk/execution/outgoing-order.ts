import type { Nanos, Ticks } from "../../core/units.ts";
import { INT32_MAX, NS_PER_MILLISECOND } from "../../core/units.ts";
import { isImmediate, TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { OutgoingOrder } from "../model/venue-port.ts";
import { isOfHedgeRule } from "../model/order-label.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import type { SwapTerms } from "../model/swap-terms.ts";

/** A query's id is its time in milliseconds, because answers to an earlier epoch's queries may still arrive. */
export function queryAt(nowNs: Nanos): number {
  return 1 + (Math.floor(nowNs / NS_PER_MILLISECOND) % INT32_MAX);
}

/**
 * The order as sent. A market order is limited to the worst price that was reserved for, and its remainder is canceled,
 * so that a thin book cannot exceed the reservation.
 */
export function outgoingOf({ plan, clientOrderId, earlierLots }: OrderRecord, carried?: OrderRecord): OutgoingOrder {
  const { market, side, qtyLots, postOnly, handling, cancelsOwn, reducesAccount, stop, supersedes } = plan;
  // The desk gives its exits and hedges their worst price as a limit.
  const isPricedByDesk = (cancelsOwn === true || isOfHedgeRule(plan)) && isImmediate(plan.timeInForce);
  const isAtMarket = plan.limitTicks === undefined || isPricedByDesk || undefined;
  const limitTicks = plan.limitTicks ?? plan.worstTicks;
  const timeInForce = isAtMarket && plan.timeInForce !== TimeInForce.FOK ? TimeInForce.IOC : plan.timeInForce;
  const order = {
    market,
    clientOrderId,
    side,
    qtyLots: qtyLots - earlierLots,
    limitTicks,
    isAtMarket,
    timeInForce,
    postOnly,
    handling,
    cancelsOwn,
  };
  if (carried?.plan.stop !== undefined) {
    const { triggerTicks } = carried.plan.stop;
    return { ...order, carries: { clientOrderId: carried.clientOrderId, triggerTicks } };
  }
  return reducesAccount === undefined ? order : { ...order, reducesAccount, stop, supersedes };
}

/** The order as a pool gets it. One that has waited at the desk for its price trades at once, or not at all. */
export function asSwap(order: OutgoingOrder, { agent, part }: OrderPlan, terms: SwapTerms): OutgoingOrder {
  const { mayReorganise, exitSlippageMillionths } = terms;
  const hasWaited = part !== undefined && !isImmediate(order.timeInForce);
  return {
    ...order,
    ...(hasWaited && { timeInForce: TimeInForce.IOC }),
    ...(mayReorganise && { swap: { agent, exitSlippageMillionths } }),
  };
}

/** Whether an order would trade with a closing order of the desk's that has left ahead of it, and so could not cancel it. */
export function isOvertaken(order: OrderRecord, priceTicks: Ticks, closers: Iterable<OrderRecord>): boolean {
  const { market, side, cancelsOwn } = order.plan;
  if (cancelsOwn === true) return false;
  for (const { plan, sentNs, restsAtTicks = plan.worstTicks } of closers) {
    if (plan.market !== market || plan.side === side || sentNs === undefined || isImmediate(plan.timeInForce)) continue;
    if (side === Side.buy ? priceTicks >= restsAtTicks : priceTicks <= restsAtTicks) return true;
  }
  return false;
}
