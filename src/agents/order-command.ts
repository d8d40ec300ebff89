import { InvariantError } from "../core/assert.ts";
import { INT32_MAX } from "../core/units.ts";
import type { SubmitOrder } from "../model/command.ts";
import { OrderType, SelfTradePrevention, TimeInForce, packFlags } from "../model/order-flags.ts";
import { Side } from "../model/side.ts";
import type { NewOrder, SizedOrder } from "./port.ts";
import type { Market } from "./market.ts";

/** An agent's order as a command. The venue determines its owner. */
export function orderCommand(market: Market, order: NewOrder, orderId: number): SubmitOrder {
  const orderType = codeOr(OrderType.limit, OrderType, order.orderType, "orderType");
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
      timeInForce: codeOr(TimeInForce.GTC, TimeInForce, order.timeInForce, "timeInForce"),
      postOnly: order.postOnly !== undefined,
      slide: order.postOnly === "slide",
      reduceOnly: order.reduceOnly ?? false,
      hidden: order.hidden ?? false,
      selfTradePrevention: codeOr(
        SelfTradePrevention.none,
        SelfTradePrevention,
        order.selfTradePrevention,
        "selfTradePrevention",
      ),
    }),
    priceTicks: priced ? (order.priceTicks ?? 0) : 0,
    qtyLots: order.qtyLots,
    displayLots: order.displayLots ?? 0,
    triggerTicks: order.triggerTicks ?? 0,
    expireTimeNs: order.expireTimeNs ?? 0,
    priorityFeeGwei: order.priorityFeeGwei,
  };
}

/** @throws {InvariantError} for an option that only a desk supports */
export function checkNeedsNoDesk(agent: string, order: NewOrder | SizedOrder): asserts order is NewOrder {
  const field = deskOptionOf(order);
  if (field !== undefined) throw new InvariantError(`${agent} sends an order with \`${field}\`, which takes a desk`);
}

/** Each field by its name, because a loop over names would look each of them up in a hash table. */
function deskOptionOf(order: NewOrder | SizedOrder): string | undefined {
  if ("size" in order) return "size";
  if (order.algorithm !== undefined) return "algorithm";
  if (order.exits !== undefined) return "exits";
  if (order.trailTicks !== undefined) return "trailTicks";
  if (order.oco !== undefined) return "oco";
  return order.route === undefined ? undefined : "route";
}

/** A name's code in records. Types are gone when an agent runs, and an unknown side would be that of code 0. */
export function codeOf<Word extends string, Code>(
  codes: Readonly<Record<Word, Code>>,
  word: Word,
  field: string,
): Code {
  if (!Object.hasOwn(codes, word))
    throw new InvariantError(`${field} is ${Object.keys(codes).join(" or ")}, found ${word}`);
  return codes[word];
}

function codeOr<Word extends string, Code>(
  usual: Code,
  codes: Readonly<Record<Word, Code>>,
  word: Word | undefined | null,
  field: string,
): Code {
  return word === undefined || word === null ? usual : codeOf(codes, word, field);
}

/** Records hold int32 words: anything else would be cut silently, so it is an error here. */
export function checkInt32(value: number | undefined, field: string): void {
  if (value === undefined || !Number.isInteger(value) || Math.abs(value) > INT32_MAX)
    throw new InvariantError(`${field} is a whole number of at most 2^31 - 1, found ${value}`);
}
