import type { Nanos } from "../../core/units.ts";
import { INT32_MAX, NS_PER_MILLISECOND } from "../../core/units.ts";
import { isImmediate, TimeInForce } from "../../model/order-flags.ts";
import type { OutgoingOrder } from "../model/venue-port.ts";
import type { OrderRecord } from "../model/order-record.ts";

/** A query's id is its time in milliseconds, because answers to an earlier epoch's queries may still arrive. */
export function queryAt(nowNs: Nanos): number {
  return 1 + (Math.floor(nowNs / NS_PER_MILLISECOND) % INT32_MAX);
}

/**
 * The order as sent. A market order is limited to the worst price that was reserved for, and its remainder is canceled,
 * so that a thin book cannot exceed the reservation.
 */
export function outgoingOf({ plan, clientOrderId }: OrderRecord): OutgoingOrder {
  const { market, side, qtyLots, postOnly, handling, cancelsOwn, reducesAccount, stop, supersedes } = plan;
  const isAtMarket =
    plan.limitTicks === undefined || (cancelsOwn === true && isImmediate(plan.timeInForce)) || undefined;
  const limitTicks = plan.limitTicks ?? plan.worstTicks;
  const timeInForce = isAtMarket && plan.timeInForce !== TimeInForce.FOK ? TimeInForce.IOC : plan.timeInForce;
  const order = {
    market,
    clientOrderId,
    side,
    qtyLots,
    limitTicks,
    isAtMarket,
    timeInForce,
    postOnly,
    handling,
    cancelsOwn,
  };
  return reducesAccount === undefined ? order : { ...order, reducesAccount, stop, supersedes };
}
