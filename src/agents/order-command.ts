import { assert } from "../core/assert.ts";
import { INT32_MAX } from "../core/units.ts";
import type { SubmitOrder } from "../model/command.ts";
import { OrderType, SelfTradePrevention, TimeInForce, packFlags } from "../model/order-flags.ts";
import { Side } from "../model/side.ts";
import type { NewOrder } from "./port.ts";
import type { Market } from "./market.ts";

/** An agent's order as a command. The venue determines its owner. */
export function orderCommand(market: Market, order: NewOrder, orderId: number): SubmitOrder {
  const orderType = codeOf(OrderType, order.orderType ?? "limit", "orderType");
  const priced = orderType === OrderType.limit || orderType === OrderType.stopLimit;
  checkInt32(order.qtyLots, "qtyLots");
  if (priced) checkInt32(order.priceTicks, "priceTicks");
  if (orderType >= OrderType.stop) checkInt32(order.triggerTicks, "triggerTicks");
  if (order.displayLots !== undefined) checkInt32(order.displayLots, "displayLots");
  return {
    instrument: market.index,
    owner: 0,
    orderId,
    flags: packFlags({
      side: codeOf(Side, order.side, "side"),
      orderType,
      timeInForce: codeOf(TimeInForce, order.timeInForce ?? "GTC", "timeInForce"),
      postOnly: order.postOnly !== undefined,
      slide: order.postOnly === "slide",
      reduceOnly: order.reduceOnly ?? false,
      hidden: order.hidden ?? false,
      selfTradePrevention: codeOf(SelfTradePrevention, order.selfTradePrevention ?? "none", "selfTradePrevention"),
    }),
    priceTicks: priced ? (order.priceTicks ?? 0) : 0,
    qtyLots: order.qtyLots,
    displayLots: order.displayLots ?? 0,
    triggerTicks: order.triggerTicks ?? 0,
    expireTimeNs: order.expireTimeNs ?? 0,
  };
}

/** A name's code in records. Types are gone when an agent runs, and an unknown side would be that of code 0. */
export function codeOf<Word extends string, Code>(
  codes: Readonly<Record<Word, Code>>,
  word: Word,
  field: string,
): Code {
  assert(Object.hasOwn(codes, word), () => `${field} is ${Object.keys(codes).join(" or ")}, found ${word}`);
  return codes[word];
}

/** Records hold int32 words: anything else would be cut silently, so it is an error here. */
export function checkInt32(value: number | undefined, field: string): void {
  assert(value !== undefined && Number.isInteger(value) && value >= -INT32_MAX && value <= INT32_MAX, () => {
    return `${field} is a whole number of at most 2^31 - 1, found ${value}`;
  });
}
