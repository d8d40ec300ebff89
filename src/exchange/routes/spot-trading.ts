import type { Action } from "../../venues/broker/exchange.ts";
import type { Route } from "./route.ts";
import { signed } from "./route.ts";

const TERMS =
  "type timeInForce price stopPrice trailingDelta icebergQty strategyId strategyType pegPriceType pegOffsetType pegOffsetValue";
const COMMON = "symbol newOrderRespType selfTradePreventionMode";
export const NEW_ORDER = `${COMMON} ${TERMS} side quantity quoteOrderQty newClientOrderId`;
const TARGET = "symbol orderId origClientOrderId newClientOrderId";
const REPLACED =
  "cancelReplaceMode cancelOrderId cancelOrigClientOrderId cancelNewClientOrderId cancelRestrictions orderRateLimitExceededMode";
const LEGACY_OCO = "side quantity price trailingDelta stopLimitPrice stopLimitTimeInForce";
const OPO = "workingSide workingQuantity pendingSide";
const OTO = `${OPO} pendingQuantity`;
const TRIPLE = ["working", "pendingAbove", "pendingBelow"];

export const SPOT_TRADING: readonly Route[] = [
  action("POST /api/v3/order", "order.place", NEW_ORDER, 1),
  action("DELETE /api/v3/order", "order.cancel", `${TARGET} cancelRestrictions`),
  action("DELETE /api/v3/openOrders", "openOrders.cancelAll", "symbol"),
  action("POST /api/v3/order/cancelReplace", "order.cancelReplace", `${NEW_ORDER} ${REPLACED}`, 1),
  { ...action("PUT /api/v3/order/amend/keepPriority", "order.amend.keepPriority", `${TARGET} newQty`), weight: 4 },
  list("POST /api/v3/order/oco", "orderList.place", LEGACY_OCO, ["limit", "stop"]),
  list("POST /api/v3/orderList/oco", "orderList.place.oco", "side quantity", ["above", "below"]),
  list("POST /api/v3/orderList/oto", "orderList.place.oto", OTO, ["working", "pending"]),
  list("POST /api/v3/orderList/otoco", "orderList.place.otoco", OTO, TRIPLE),
  list("POST /api/v3/orderList/opo", "orderList.place.opo", OPO, ["working", "pending"]),
  list("POST /api/v3/orderList/opoco", "orderList.place.opoco", OPO, TRIPLE),
  action("DELETE /api/v3/orderList", "orderList.cancel", "symbol orderListId listClientOrderId newClientOrderId"),
  signed("POST /sapi/v1/asset/transfer", 1, "type asset amount", "transfer"),
];

function action(rest: string, method: Action, accepts: string, orders = 0): Route {
  return signed(`${rest}, ${method}`, 1, accepts, method, orders);
}

function list(rest: string, method: Action, accepts: string, legs: readonly string[]): Route {
  const ofLegs = legs.map((leg) =>
    `${TERMS} clientOrderId`.replaceAll(/\b\w/g, (initial) => leg + initial.toUpperCase()),
  );
  return action(rest, method, [COMMON, "listClientOrderId", accepts, ...ofLegs].join(" "), legs.length);
}
