import { Reason, reasonName } from "../../../model/reason.ts";
import { ApiError, attempt, refuse } from "../api-error.ts";
import { Params } from "../params.ts";
import { replaceSpot } from "../replace-order.ts";
import { placeLegacyOco, placeOco, placeTriggeredList } from "./order-lists.ts";
import type { OrderList, SpotOrder } from "./spot-account.ts";
import type { SpotCall } from "./spot-checks.ts";
import { admit, CLIENT_ID, lotsOf, readSpotOrder } from "./spot-checks.ts";
import { applyPeg, failFilter, SpotLimit } from "./spot-filters.ts";
import { listStatus, orderAck, orderAmended, orderCanceled, orderFull, orderResult } from "./spot-payloads.ts";

/** Requests that change a spot account. Journals hold these names. */
export const SPOT_ACTIONS = {
  "order.place": (call) => preparePlace(call)(),
  "order.cancel": (call) => prepareCancel(call)(),
  "order.cancelReplace": cancelReplace,
  "order.amend.keepPriority": amend,
  "order.replace": replaceSpot,
  "openOrders.cancelAll": cancelAll,
  "orderList.place": placeLegacyOco,
  "orderList.place.oco": placeOco,
  "orderList.place.oto": (call) => placeTriggeredList(call, "OTO"),
  "orderList.place.otoco": (call) => placeTriggeredList(call, "OTOCO"),
  "orderList.place.opo": (call) => placeTriggeredList(call, "OPO"),
  "orderList.place.opoco": (call) => placeTriggeredList(call, "OPOCO"),
  "orderList.cancel": cancelList,
} satisfies Record<string, (call: SpotCall) => object>;

const RESPONSES = { ACK: orderAck, RESULT: orderResult, FULL: orderFull };
const CANCEL_NAMES: Readonly<Record<string, string>> = {
  orderId: "cancelOrderId",
  origClientOrderId: "cancelOrigClientOrderId",
  newClientOrderId: "cancelNewClientOrderId",
};

/** Reading is apart from acting, so that a cancel-replace with a malformed half does nothing. */
function preparePlace(call: SpotCall): () => object {
  const order = readSpotOrder(call);
  const usual = order.type === "LIMIT" || order.type === "MARKET" ? "FULL" : "ACK";
  const respond = RESPONSES[call.params.choice("newOrderRespType", ["ACK", "RESULT", "FULL"]) ?? usual];
  return () => {
    if (!order.trigger) applyPeg(order, call.broker.clock.now);
    admit([order]);
    const reason = call.broker.place(order);
    if (reason === Reason.halted || reason === Reason.marketClosed) refuse(-2010, "Market is closed.");
    if (reason === Reason.priceBand) failFilter("PERCENT_PRICE");
    if (reason !== Reason.none) refuse(-2010, `Order rejected by the venue: ${reasonName(reason)}.`);
    return respond(order);
  };
}

function prepareCancel(call: SpotCall): () => object {
  const { broker, account, params } = call;
  const order = account.in(broker.marketOf(params)).orders.find(params);
  const restriction = params.choice("cancelRestrictions", ["ONLY_NEW", "ONLY_PARTIALLY_FILLED"]);
  params.matching("newClientOrderId", CLIENT_ID);
  return () => {
    if (!order?.isOpen) refuse(-2011, "Unknown order sent.");
    if (restriction !== undefined && restriction !== `ONLY_${order.status}`)
      refuse(-2011, "Order was not canceled due to cancel restrictions.");
    return cancel(call, order.list ?? order);
  };
}

function cancel({ broker, params }: SpotCall, target: SpotOrder | OrderList): object {
  const clientId = params.matching("newClientOrderId", CLIENT_ID) ?? broker.newClientId();
  const orders = "orders" in target ? target.orders.filter(({ isOpen }) => isOpen) : [target];
  for (const order of orders) {
    order.request = { clientId, origClientId: order.clientId };
    broker.end(order, "CANCELED");
    if (order.isOpen) refuse(-2011, "Market is closed.");
  }
  broker.settle();
  return "orders" in target
    ? { ...listStatus(target), orderReports: orders.map(orderCanceled) }
    : orderCanceled(target);
}

function cancelAll(call: SpotCall): object {
  const { open } = call.account.in(call.broker.marketOf(call.params)).orders;
  if (open.size === 0) refuse(-2011, "Unknown order sent.");
  return [...new Set([...open.values()].map((order) => order.list ?? order))].map((target) => cancel(call, target));
}

function cancelList(call: SpotCall): object {
  const market = call.broker.marketOf(call.params);
  const list = call.account.lists.find(call.params, ["orderListId", "listClientOrderId"]);
  if (list?.orders[0].market !== market || list.isDone) refuse(-2011, "Unknown order list sent.");
  return cancel(call, list);
}

function cancelReplace(call: SpotCall): object {
  const { params } = call;
  const mode =
    params.choice("cancelReplaceMode", ["STOP_ON_FAILURE", "ALLOW_FAILURE"]) ?? params.missing("cancelReplaceMode");
  params.choice("orderRateLimitExceededMode", ["DO_NOTHING", "CANCEL_ONLY"]);
  const prepared = preparePlace(call);
  // Rate limits run in real time, so the gateway puts its verdict into the journaled request.
  const overLimit = params.text("overLimit");
  const place = overLimit === undefined ? prepared : () => refuse(-1015, overLimit);
  const ofCancel = new Params(params.values, (name) => CANCEL_NAMES[name] ?? name);
  const cancelOld = prepareCancel({ ...call, params: ofCancel });
  const old = call.account.in(call.broker.marketOf(params)).orders.find(ofCancel);
  const cancelResponse = attempt(cancelOld);
  // As Binance documents it, the id that the request gives the canceled order replaces its own.
  if (old !== undefined && !(cancelResponse instanceof ApiError))
    old.clientId = params.text("cancelNewClientOrderId") ?? old.clientId;
  const newOrderResponse = cancelResponse instanceof ApiError && mode === "STOP_ON_FAILURE" ? null : attempt(place);
  const results = [cancelResponse, newOrderResponse].map((response) =>
    response === null ? "NOT_ATTEMPTED" : response instanceof ApiError ? "FAILURE" : "SUCCESS",
  );
  const data = { cancelResult: results[0], newOrderResult: results[1], cancelResponse, newOrderResponse };
  if (!results.includes("SUCCESS")) throw new ApiError(-2022, "Order cancel-replace failed.", 400, data);
  if (results.includes("FAILURE")) throw new ApiError(-2021, "Order cancel-replace partially failed.", 409, data);
  return data;
}

function amend({ broker, account, params }: SpotCall): object {
  const market = broker.marketOf(params);
  const { orders } = account.in(market);
  const lots = lotsOf(market, params.amount("newQty") ?? params.missing("newQty"));
  const clientId = params.matching("newClientOrderId", CLIENT_ID);
  const order = orders.find(params);
  if (!order?.isOpen) refuse(-2038, "Unknown order sent.");
  if (order.lots === 0) refuse(-2038, "Order amend (pending OPO order) is not supported.");
  if (lots > order.lots) refuse(-2038, "Order amend (quantity increase) is not supported.");
  if (lots === order.lots) refuse(-2038, "The requested action would change no state; rejecting");
  if (lots <= order.lots - order.leavesLots) refuse(-1013, "Invalid quantity.");
  if (order.ticks > 0 && market.notional(order.ticks, lots) < market.minNotional) failFilter("NOTIONAL");
  if (order.amendments >= SpotLimit.amendments) failFilter("MAX_NUM_ORDER_AMENDS");
  if ((orders.open.get(clientId ?? "") ?? order) !== order) refuse(-2038, "Duplicate order sent.");
  if (!broker.amend(order, lots, clientId ?? broker.newClientId())) refuse(-2038, "Market is closed.");
  const executionId = broker.executions;
  if (order.sibling?.isOpen) broker.amend(order.sibling, lots, order.sibling.clientId);
  return {
    transactTime: order.updateTime,
    executionId,
    amendedOrder: orderAmended(order),
    listStatus: order.list && listStatus(order.list),
  };
}
