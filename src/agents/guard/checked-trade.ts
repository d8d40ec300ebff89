import type { Lots } from "../../core/units.ts";
import { stopOf } from "../../desk/model/exits.ts";
import { Side } from "../../model/side.ts";
import type { SideName } from "../../model/side.ts";
import type { HostedAgent } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { NewOrder } from "../new-order.ts";
import { lotsOf, priceOf, qtyOf, ticksOf } from "../strategy/plain-numbers.ts";
import type { TradeOptions } from "../strategy/strategy-calls.ts";
import { CONVERTED, FLAG, TAG, TIMING } from "./argument-shapes.ts";
import { PART_OF, checkedExits, durationOf, fractionOf } from "./checked-exits.ts";
import { checkTiming } from "./checked-timing.ts";
import { stepsOf } from "./decimal-amounts.ts";
import { check, fields, isObject, numberThat, optional } from "./shape.ts";

const SIZES = ["qty", "value", "equity", "risk"] as const;
const OPTIONS = fields<TradeOptions>(
  {
    qty: CONVERTED,
    value: optional(numberThat("an amount of money, such as 1000", (value) => value >= 0 && value < Infinity)),
    equity: CONVERTED,
    risk: CONVERTED,
    price: CONVERTED,
    triggerPrice: CONVERTED,
    exits: CONVERTED,
    expireAfter: CONVERTED,
    at: TIMING,
    reduceOnly: optional(FLAG),
    tag: optional(TAG),
  },
  (options) => {
    const sizes = SIZES.filter((size) => options[size] !== undefined);
    if (sizes.length === 1) return undefined;
    return `: expected exactly one of qty, value, equity and risk, found ${sizes.join(" and ") || "none"}`;
  },
);

type Unsized = Omit<NewOrder, "qtyLots">;

/** The order that `buy` or `sell` stands for. @throws {TypeError} */
export function checkedTrade(agent: HostedAgent, market: Market, side: SideName, options: TradeOptions): NewOrder {
  const place = `${side}: order`;
  const stray = isObject(options) ? Object.keys(options).find((key) => Object.hasOwn(PART_OF, key)) : undefined;
  if (stray !== undefined)
    throw new TypeError(`${place}.${stray}: expected it inside exits, as exits: { ${stray}: … }`);
  check(place, OPTIONS, options);
  const { qty, equity, price, triggerPrice, exits, expireAfter, reduceOnly, tag, at } = options;
  if (at !== undefined && triggerPrice !== undefined)
    throw new TypeError(`${place}.triggerPrice: an order with at: "close" has no triggerPrice`);
  const order: Unsized = {
    side,
    orderType: orderTypeOf(options),
    tag,
    ...(price !== undefined && { priceTicks: stepsOf(place, "price", price, market.instrument) }),
    ...(triggerPrice !== undefined && {
      triggerTicks: stepsOf(place, "triggerPrice", triggerPrice, market.instrument),
    }),
    ...(exits !== undefined && { exits: checkedExits(exits, { place: `${place}.exits`, agent, market }) }),
    ...(expireAfter !== undefined && { expireAfter }),
    ...(reduceOnly === true && { reduceOnly }),
    ...(at !== undefined && { at }),
  };
  checkTiming(place, order, agent);
  if (expireAfter !== undefined) durationOf(`${place}.expireAfter`, expireAfter, agent);
  const wantedQty = qty === undefined ? qtyFor(agent, market, order, options) : Number(qty);
  const qtyLots: Lots = qty === undefined ? lotsOf(market, wantedQty) : stepsOf(place, "qty", qty, market.instrument);
  agent.host.port.onRounded?.(market, qtyOf(market, qtyLots) / wantedQty);
  // A desk's order arrives at the price that it was sized at. In a backtest, the next opening may be far from that.
  const isAtOpening = order.orderType === "market" && at === undefined && agent.host.port.store === undefined;
  const isAllEquity = isAtOpening && equity !== undefined && fractionOf(`${place}.equity`, equity) === 1;
  return { ...order, qtyLots, ...(isAllEquity && { isAllEquity }) };
}

function orderTypeOf({ price, triggerPrice }: TradeOptions): NonNullable<NewOrder["orderType"]> {
  if (triggerPrice === undefined) return price === undefined ? "market" : "limit";
  return price === undefined ? "stop" : "stopLimit";
}

/** Sizes go by the order's trigger, its limit, or else by the last close, so that they are the same in every mode. */
function qtyFor(agent: HostedAgent, market: Market, order: Unsized, { value, equity, risk }: TradeOptions): number {
  const place = `${order.side}: order`;
  const ownTicks = order.triggerTicks ?? order.priceTicks;
  const price = ownTicks === undefined ? agent.lastPrice(market) : priceOf(market, ownTicks);
  const share =
    value === undefined ? fractionOf(`${place}.${risk === undefined ? "equity" : "risk"}`, risk ?? equity) : 0;
  const money = value ?? share * Math.max(0, agent.equity);
  const points = risk === undefined ? price : price - stopPriceOf(market, order, price);
  const qty = money / (Math.abs(points) * agent.pointValue(market));
  // Without a price the order is denied as empty.
  return Number.isFinite(qty) ? qty : 0;
}

function stopPriceOf(market: Market, { side, exits = {} }: Unsized, price: number): number {
  const stopTicks = stopOf(Side[side], ticksOf(market, price), exits);
  if (stopTicks === undefined)
    throw new TypeError(`${side}: order.risk: expected a stop in exits, such as stopLoss: "2%", found none`);
  return priceOf(market, stopTicks);
}
