import { amountText, ZERO_TEXT } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { Params } from "../../venues/broker/params.ts";
import type { SpotActivity } from "../../venues/broker/spot/spot-account.ts";
import type { SpotBroker } from "../../venues/broker/spot/spot-broker.ts";
import { readSpotOrder } from "../../venues/broker/spot/spot-checks.ts";
import { listStatus, orderStatus } from "../../venues/broker/spot/spot-payloads.ts";
import type { PrivateCall, Route } from "./route.ts";
import { bySymbol, limitSpan, PAGE, page, signed } from "./route.ts";
import { spotFilters } from "./spot-market.ts";
import { NEW_ORDER } from "./spot-trading.ts";

type Call = PrivateCall<SpotBroker>;

const FREE = { maker: ZERO_TEXT, taker: ZERO_TEXT };
const BY_SIDE = { buyer: ZERO_TEXT, seller: ZERO_TEXT };
const discount = { enabledForAccount: false, enabledForSymbol: false, discountAsset: "BNB", discount: ZERO_TEXT };
const tradesWeight = (params: Params): number => (params.has("orderId") ? 5 : 20);
const matchesWeight = (params: Params): number => (params.has("orderId") ? 20 : 2);
const testWeight = (params: Params): number => (params.text("computeCommissionRates") === "true" ? 20 : 1);

export const SPOT_ACCOUNT: readonly Route[] = [
  signed("GET /api/v3/account, account.status", 20, "omitZeroBalances", account),
  signed("GET /api/v3/account/commission, account.commission", 20, "symbol", commission),
  signed("POST /api/v3/order/test, order.test", testWeight, `${NEW_ORDER} computeCommissionRates`, testOrder),
  signed("GET /api/v3/order, order.status", 4, "symbol orderId origClientOrderId", (call: Call) =>
    orderStatus(activityOf(call).orders.find(call.params) ?? refuse(-2013, "Order does not exist.")),
  ),
  signed("GET /api/v3/openOrders, openOrders.status", bySymbol(6, 80), "symbol", ({ broker, client, params }) =>
    broker.marketsOf(params).flatMap((market) => [...client.spot.in(market).orders.open.values()].map(orderStatus)),
  ),
  signed("GET /api/v3/allOrders, allOrders", 20, `symbol orderId ${PAGE}`, (call: Call) =>
    page(activityOf(call).orders.all.values(), limitSpan(call.params, "spot"), "orderId").map(orderStatus),
  ),
  signed("GET /api/v3/orderList, orderList.status", 4, "orderListId origClientOrderId", ({ client, params }) =>
    listStatus(
      client.spot.lists.find(params, ["orderListId", "origClientOrderId"]) ??
        refuse(-2018, "Order list does not exist."),
    ),
  ),
  signed("GET /api/v3/openOrderList, openOrderLists.status", 6, "", ({ client }) =>
    [...client.spot.lists.open.values()].map(listStatus),
  ),
  signed("GET /api/v3/allOrderList, allOrderLists", 20, `fromId ${PAGE}`, ({ client, params }) =>
    page(client.spot.lists.all.values(), limitSpan(params, "spot")).map(listStatus),
  ),
  signed("GET /api/v3/myTrades, myTrades", tradesWeight, `symbol orderId fromId ${PAGE}`, myTrades),
  signed(
    "GET /api/v3/myPreventedMatches, myPreventedMatches",
    matchesWeight,
    "symbol preventedMatchId orderId fromPreventedMatchId limit",
    (call: Call) => notes(call, "preventedMatches", "fromPreventedMatchId"),
  ),
  signed("GET /api/v3/order/amendments, order.amendments", 4, "symbol orderId fromExecutionId limit", (call: Call) =>
    notes(call, "amendments", "fromExecutionId"),
  ),
  signed("GET /api/v3/myAllocations, myAllocations", 20, `symbol orderId fromAllocationId ${PAGE}`, () => []),
  signed("GET /api/v3/myFilters, myFilters", 40, "symbol", ({ broker, params }) => ({
    exchangeFilters: [],
    symbolFilters: spotFilters(broker.marketOf(params)),
    assetFilters: [],
  })),
  signed("GET /api/v3/rateLimit/order, account.rateLimits.orders", 40, "", ({ limits, key }) =>
    limits.ordersOf(key.account).meters.map(({ rule, count }) => ({ ...rule, count })),
  ),
  signed(
    "POST /api/v3/sor/order, sor.order.place, POST /api/v3/sor/order/test, sor.order.test",
    testWeight,
    `${NEW_ORDER} computeCommissionRates`,
    () => refuse(-1013, "This symbol has no SOR."),
  ),
  listenKey("POST /api/v3/userDataStream, userDataStream.start", "start"),
  listenKey("PUT /api/v3/userDataStream, userDataStream.ping", "keepAlive"),
  listenKey("DELETE /api/v3/userDataStream, userDataStream.stop", "stop"),
];

/** Binance spot has dropped listen keys, but many bots' releases still need them. */
function listenKey(names: string, step: "start" | "keepAlive" | "stop"): Route {
  return { ...signed(names, 2, "listenKey", ({ users, client }) => users[step](client.spot)), security: "key" };
}

function activityOf({ broker, client, params }: Call): SpotActivity {
  return client.spot.in(broker.marketOf(params));
}

function ratesOf({ makerRate, takerRate }: SpotBroker): object {
  return { maker: amountText(makerRate), taker: amountText(takerRate) };
}

function account({ broker, client: { spot }, params }: Call): object {
  const balances = [...spot.balances.values()].filter(
    ({ free, locked }) => !params.flag("omitZeroBalances") || free + locked > 0n,
  );
  return {
    makerCommission: Math.round(broker.terms.makerBps),
    takerCommission: Math.round(broker.terms.takerBps),
    buyerCommission: 0,
    sellerCommission: 0,
    commissionRates: { ...ratesOf(broker), ...BY_SIDE },
    canTrade: true,
    canWithdraw: true,
    canDeposit: true,
    brokered: false,
    requireSelfTradePrevention: false,
    preventSor: false,
    updateTime: spot.updateTime,
    accountType: "SPOT",
    balances: balances.map(({ asset, free, locked }) => ({
      asset,
      free: amountText(free),
      locked: amountText(locked),
    })),
    permissions: ["SPOT"],
    uid: spot.owner,
  };
}

function commission({ broker, params }: Call): object {
  const none = { ...FREE, ...BY_SIDE };
  return {
    symbol: broker.marketOf(params).symbol,
    standardCommission: { ...none, ...ratesOf(broker) },
    specialCommission: none,
    taxCommission: none,
    discount,
  };
}

function testOrder({ broker, client, params }: Call): object {
  readSpotOrder({ broker, account: client.spot, params });
  if (!params.flag("computeCommissionRates")) return {};
  return {
    standardCommissionForOrder: ratesOf(broker),
    specialCommissionForOrder: FREE,
    taxCommissionForOrder: FREE,
    discount,
  };
}

function myTrades(call: Call): object {
  const orderId = call.params.integer("orderId");
  const fills = activityOf(call).fills.filter(({ order }) => orderId === undefined || order.id === orderId);
  return page(fills, limitSpan(call.params, "spot")).map(
    ({ id, order, ticks, lots, fee, feeAsset, time, isMaker }) => ({
      symbol: order.market.symbol,
      id,
      orderId: order.id,
      orderListId: order.list?.id ?? -1,
      price: order.market.priceText(ticks),
      qty: order.market.qtyText(lots),
      quoteQty: amountText(order.market.notional(ticks, lots)),
      commission: amountText(fee),
      commissionAsset: feeAsset,
      time,
      isBuyer: order.side === "BUY",
      isMaker,
      isBestMatch: true,
    }),
  );
}

function notes(call: Call, kind: "preventedMatches" | "amendments", fromName: string): object {
  const { params } = call;
  const matchId = params.integer("preventedMatchId");
  const orderId = matchId === undefined ? (params.integer("orderId") ?? params.missing("orderId")) : 0;
  const rows = activityOf(call)[kind].filter(({ id, orderIds }) => id === matchId || orderIds.includes(orderId));
  return page(rows, params, fromName).map(({ body }) => body);
}
