import type { Amount } from "../amount.ts";
import { larger, sumOf } from "../amount.ts";
import { refuse } from "../api-error.ts";
import type { BrokerMarket } from "../broker-market.ts";
import { OPEN_ORDERS_MAX, PREVENTION_MODES, SIDES } from "../client-order.ts";
import type { Params } from "../params.ts";
import { Trigger } from "../trigger.ts";
import { costOf, lotsForQuote } from "./market-sweep.ts";
import { readPeg } from "./peg.ts";
import type { SpotAccount } from "./spot-account.ts";
import { SpotOrder } from "./spot-account.ts";
import type { SpotBroker } from "./spot-broker.ts";
import { checkValue, failFilter, SpotLimit } from "./spot-filters.ts";

export const SPOT_TYPES = [
  "LIMIT",
  "LIMIT_MAKER",
  "MARKET",
  "STOP_LOSS",
  "STOP_LOSS_LIMIT",
  "TAKE_PROFIT",
  "TAKE_PROFIT_LIMIT",
] as const;
export const CLIENT_ID = /^[a-zA-Z0-9-_]{1,36}$/;

export interface SpotCall {
  readonly broker: SpotBroker;
  readonly account: SpotAccount;
  readonly params: Params;
}

/** Reads a new order and applies the symbol's filters. It changes nothing. */
export function readSpotOrder({ broker, account, params }: SpotCall): SpotOrder {
  const market = broker.marketOf(params);
  const order = new SpotOrder(account, market, params.choice("side", SIDES) ?? params.missing("side"));
  const type = (order.type = params.choice("type", SPOT_TYPES) ?? params.missing("type"));
  order.clientId = params.matching("newClientOrderId", CLIENT_ID) ?? "";
  order.prevention = params.choice("selfTradePreventionMode", PREVENTION_MODES) ?? order.prevention;
  if (params.has("feeInQuote")) order.quoteFeeRate = larger(broker.makerRate, broker.takerRate);
  order.strategyId = params.integer("strategyId");
  order.strategyType = params.integer("strategyType");
  if ((order.strategyType ?? Infinity) < 1_000_000) refuse(-1134, "strategyType was less than 1000000.");
  if (type.endsWith("LIMIT"))
    order.timeInForce = params.choice("timeInForce", ["GTC", "IOC", "FOK"]) ?? params.missing("timeInForce");
  else params.forbid("timeInForce");
  order.peg = readPeg(order, params);
  if (!type.includes("LIMIT")) params.forbid("price");
  else if (!order.peg || params.has("price"))
    order.ticks = ticksOf(market, params.amount("price") ?? params.missing("price"));
  if (order.peg) order.peg.limitTicks = order.ticks;
  order.trigger = readTrigger(order, params);
  readQuantity(order, params);

  checkValue(order, broker.clock.now);
  if (order.lots === 0) refuse(-2010, "Order book liquidity is less than symbol minimum quantity.");
  return order;
}

/** Checks orders that are placed together against their account and the market. It changes nothing. */
export function admit(orders: readonly SpotOrder[]): void {
  const { account, market } = orders[0];
  if (market.listing !== "trading") refuse(-2010, "Market is closed.");
  if (market.permission !== "SPOT") refuse(-2010, "This symbol is not permitted for this account.");
  const { open } = account.in(market).orders;
  if (open.size + orders.length > OPEN_ORDERS_MAX) failFilter("MAX_NUM_ORDERS");
  for (const order of orders) {
    const { clientId, trigger, source } = order;
    if (trigger && [...open.values(), ...orders].filter((each) => each.trigger).length > SpotLimit.algoOrders)
      failFilter("MAX_NUM_ALGO_ORDERS");
    if (
      open.has(clientId) ||
      (clientId !== "" && orders.some((other) => other !== order && other.clientId === clientId))
    )
      refuse(-2010, "Duplicate order sent.");
    // An OCO pair counts once, by its larger order.
    const twice = sumOf(orders, (each) => {
      if (each.source !== source) return 0n;
      return each.sibling ? larger(each.need, each.sibling.need) : 2n * (each.trigger ? each.need : costOf(each));
    });
    if (twice > 2n * source.free) refuse(-2010, "Account has insufficient balance for requested action.");
    if (order.status === "PENDING_NEW") continue;
    if (trigger?.isReachedAt(market.lastTicks)) refuse(-2010, "Order would trigger immediately.");
    if (order.type === "LIMIT_MAKER" && order.wouldTake()) refuse(-2010, "Order would immediately match and take.");
  }
}

export function lotsOf({ lot, grid, book }: BrokerMarket, qty: Amount): number {
  if (qty === 0n) refuse(-1013, "Invalid quantity.");
  const lots = Number(qty / lot);
  return qty % grid.lot === 0n && lots >= book.rules.qtyLotsMin && lots <= book.rules.qtyLotsMax
    ? lots
    : failFilter("LOT_SIZE");
}

function ticksOf({ tick, grid, book }: BrokerMarket, price: Amount): number {
  if (price === 0n) refuse(-1013, "Invalid price.");
  const ticks = Number(price / tick);
  return price % grid.tick === 0n && ticks <= book.rules.priceTicksMax ? ticks : failFilter("PRICE_FILTER");
}

function readTrigger({ type, side, market }: SpotOrder, params: Params): Trigger | undefined {
  if (!type.startsWith("STOP") && !type.startsWith("TAKE")) {
    params.forbid("stopPrice");
    return params.forbid("trailingDelta");
  }
  const [stop, trailBps] = [params.amount("stopPrice"), params.integer("trailingDelta")];
  if (stop === undefined && trailBps === undefined) params.missing("stopPrice", "trailingDelta");
  if (trailBps !== undefined && (trailBps < SpotLimit.trailBpsMin || trailBps > SpotLimit.trailBpsMax))
    failFilter("TRAILING_DELTA");
  return new Trigger({
    side,
    type,
    stopTicks: stop === undefined ? 0 : ticksOf(market, stop),
    trailBps: trailBps ?? 0,
  });
}

function readQuantity(order: SpotOrder, params: Params): void {
  const { market } = order;
  if (order.type === "MARKET" && !params.has("quantity")) {
    order.quoteOrderQty = params.amount("quoteOrderQty") ?? params.missing("quantity", "quoteOrderQty");
    order.lots = Math.min(lotsForQuote(order), market.book.rules.qtyLotsMax);
  } else {
    order.lots = lotsOf(market, params.amount("quantity") ?? params.missing("quantity"));
    params.forbid("quoteOrderQty");
  }
  const iceberg = order.ticks > 0 || order.peg ? params.amount("icebergQty") : params.forbid("icebergQty");
  if (!iceberg) return;
  order.icebergLots = lotsOf(market, iceberg);
  if (order.timeInForce !== "GTC") refuse(-1014, "Unsupported order combination.");
  if (order.icebergLots > order.lots) refuse(-2010, "IcebergQty exceeds QTY.");
  if (order.lots > order.icebergLots * SpotLimit.icebergParts) failFilter("ICEBERG_PARTS");
}
