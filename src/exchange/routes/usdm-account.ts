import { assert } from "../../core/assert.ts";
import type { Amount } from "../../venues/broker/amount.ts";
import { amountText } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import { BRACKETS } from "../../venues/broker/usdm/contract.ts";
import type { Holding, Income, UsdmAccount } from "../../venues/broker/usdm/usdm-account.ts";
import { holdingOf, readPlainOrder } from "../../venues/broker/usdm/usdm-actions.ts";
import type { UsdmBroker } from "../../venues/broker/usdm/usdm-broker.ts";
import { algoOrder, usdmOrder } from "../../venues/broker/usdm/usdm-payloads.ts";
import type { PrivateCall, Route } from "./route.ts";
import { bySymbol, limitSpan, PAGE, page, signed } from "./route.ts";
import type { Version } from "./usdm-balances.ts";
import { accountConfig, accountInformation, balances, positionRisk, positionsOf } from "./usdm-balances.ts";

type Call = PrivateCall<UsdmBroker> & { readonly account: UsdmAccount };

const TERMS =
  "symbol side positionSide type timeInForce quantity price priceMatch reduceOnly closePosition goodTillDate selfTradePreventionMode";
const ORDER = `${TERMS} newClientOrderId newOrderRespType`;
const ALGO = `${TERMS} algoType clientAlgoId triggerPrice workingType priceProtect activatePrice activationPrice callbackRate`;
const TARGET = "symbol orderId origClientOrderId";

export const USDM_ACCOUNT: readonly Route[] = [
  signed("POST /fapi/v1/order, order.place", 0, ORDER, "order.place", 1),
  signed(
    "PUT /fapi/v1/order, order.modify",
    0,
    `${TARGET} side quantity price priceMatch modifyId reduceOnly`,
    "order.modify",
    1,
  ),
  signed("DELETE /fapi/v1/order, order.cancel", 1, TARGET, "order.cancel"),
  signed("POST /fapi/v1/batchOrders", 5, "batchOrders", "batch.place", 5),
  signed("PUT /fapi/v1/batchOrders", 5, "batchOrders", "batch.modify", 5),
  signed("DELETE /fapi/v1/batchOrders", 1, "symbol orderIdList origClientOrderIdList", "batch.cancel"),
  signed("DELETE /fapi/v1/allOpenOrders", 1, "symbol", "openOrders.cancelAll"),
  signed("POST /fapi/v1/algoOrder, algoOrder.place", 0, ALGO, "algoOrder.place", 1),
  signed("DELETE /fapi/v1/algoOrder, algoOrder.cancel", 1, "algoId clientAlgoId", "algoOrder.cancel"),
  signed("DELETE /fapi/v1/algoOpenOrders", 1, "symbol", "algoOrders.cancelAll"),
  signed("POST /fapi/v1/countdownCancelAll", 10, "symbol countdownTime", "countdown"),
  signed("POST /fapi/v1/leverage", 1, "symbol leverage", "leverage"),
  signed("POST /fapi/v1/marginType", 1, "symbol marginType", "marginType"),
  signed("POST /fapi/v1/positionSide/dual", 1, "dualSidePosition", "positionMode"),
  signed("POST /fapi/v1/positionMargin", 1, "symbol positionSide amount type", "positionMargin"),
  read("POST /fapi/v1/order/test", 1, ORDER, (call) => usdmOrder(readPlainOrder(call))),
  read("GET /fapi/v1/order, order.status", 1, TARGET, (call) =>
    usdmOrder(holdingOf(call).orders.find(call.params) ?? noOrder()),
  ),
  read("GET /fapi/v1/openOrder", 1, TARGET, (call) => {
    const order = holdingOf(call).orders.find(call.params);
    return order?.isOpen ? usdmOrder(order) : noOrder();
  }),
  read("GET /fapi/v1/openOrders", bySymbol(1, 40), "symbol", (call) =>
    holdingsOf(call).flatMap(({ orders }) => [...orders.open.values()].map(usdmOrder)),
  ),
  read("GET /fapi/v1/allOrders", 5, `symbol orderId ${PAGE}`, (call) =>
    page(
      holdingsOf(call)
        .flatMap(({ orders }) => [...orders.all.values()])
        .sort((one, other) => one.id - other.id),
      limitSpan(call.params, "usdm"),
      "orderId",
    ).map(usdmOrder),
  ),
  read("GET /fapi/v1/algoOrder", 1, "algoId clientAlgoId", ({ account, params }) =>
    algoOrder(account.algos.find(params, ["algoId", "clientAlgoId"]) ?? noOrder()),
  ),
  read("GET /fapi/v1/openAlgoOrders", bySymbol(1, 40), "symbol algoId", (call) =>
    holdingsOf(call)
      .flatMap(({ openAlgos }) => openAlgos)
      .filter(({ id }) => (call.params.integer("algoId") ?? id) === id)
      .map(algoOrder),
  ),
  read("GET /fapi/v1/allAlgoOrders", 5, `symbol algoId ${PAGE}`, ({ broker, account, params }) => {
    const market = broker.marketOf(params);
    const algos = [...account.algos.all.values()].filter(({ order }) => order.market === market);
    return page(algos, limitSpan(params, "usdm"), "algoId").map(algoOrder);
  }),
  read("GET /fapi/v1/forceOrders", bySymbol(20, 50), `symbol autoCloseType ${PAGE}`, (call) => {
    const holdings = call.params.text("autoCloseType") === "ADL" ? [] : holdingsOf(call);
    const orders = call.broker.liquidations.filter(({ position }) => holdings.includes(position.holding));
    return page(orders, call.params, "fromId", 50).map(usdmOrder);
  }),
  read("GET /fapi/v1/orderAmendment", 1, `${TARGET} ${PAGE}`, (call) => {
    const { orders, amendments } = holdingOf(call);
    const { id } = orders.find(call.params) ?? noOrder();
    return page(
      amendments.filter(({ body }) => body["orderId"] === id),
      call.params,
      "fromId",
      50,
    ).map(({ body }) => body);
  }),
  read("GET /fapi/v1/positionMargin/history", 1, `symbol type ${PAGE}`, (call) => {
    const type = call.params.integer("type");
    const moves = holdingOf(call).marginMoves.filter(({ body }) => type === undefined || body["type"] === type);
    return page(moves, call.params).map(({ body }) => body);
  }),
  read("GET /fapi/v1/userTrades", 5, `symbol orderId fromId ${PAGE}`, userTrades),
  read("GET /fapi/v1/income", 30, `symbol incomeType ${PAGE}`, income),
  read("GET /fapi/v2/account, account.status", 5, "", ({ account }) => accountInformation(account, 2)),
  read("GET /fapi/v3/account, v2/account.status", 5, "", ({ account }) => accountInformation(account, 3)),
  read("GET /fapi/v2/balance, GET /fapi/v3/balance, account.balance, v2/account.balance", 5, "", ({ account }) =>
    balances(account),
  ),
  read("GET /fapi/v2/positionRisk, account.position", 5, "symbol", (call) => positions(call, 2)),
  read("GET /fapi/v3/positionRisk, v2/account.position", 5, "symbol", (call) => positions(call, 3)),
  read("GET /fapi/v1/accountConfig", 5, "", ({ account }) => accountConfig(account)),
  read("GET /fapi/v1/symbolConfig", 5, "symbol", (call) => holdingsOf(call).map(symbolConfig)),
  read("GET /fapi/v1/positionSide/dual", 30, "", ({ account }) => ({ dualSidePosition: account.isHedged })),
  read("GET /fapi/v1/multiAssetsMargin", 30, "", () => ({ multiAssetsMargin: false })),
  read("POST /fapi/v1/multiAssetsMargin", 1, "multiAssetsMargin", (call) => {
    refuseEnabling(call, "multiAssetsMargin");
    refuse(-4171, "Adjusted asset mode is currently set and does not need to be adjusted repeatedly.");
  }),
  read("GET /fapi/v1/feeBurn", 30, "", () => ({ feeBurn: false })),
  read("POST /fapi/v1/feeBurn", 1, "feeBurn", (call) => {
    refuseEnabling(call, "feeBurn");
    return { code: 200, msg: "success" };
  }),
  read("GET /fapi/v1/apiTradingStatus", bySymbol(1, 10), "symbol", ({ now }) => ({ indicators: {}, updateTime: now })),
  read("GET /fapi/v1/adlQuantile", 5, "symbol", (call) =>
    holdingsOf(call).map(({ contract }) => ({
      symbol: contract.market.symbol,
      adlQuantile: { LONG: 0, SHORT: 0, BOTH: 0 },
    })),
  ),
  read("GET /fapi/v1/leverageBracket", 1, "symbol", leverageBrackets),
  read("GET /fapi/v1/commissionRate", 20, "symbol", ({ broker, params }) => ({
    symbol: broker.marketOf(params).symbol,
    makerCommissionRate: amountText(broker.makerRate),
    takerCommissionRate: amountText(broker.takerRate),
    rpiCommissionRate: "0",
  })),
  read("GET /fapi/v1/rateLimit/order", 1, "", ({ limits }) => limits.rules.slice(1)),
  listenKey("POST /fapi/v1/listenKey, userDataStream.start", "start"),
  listenKey("PUT /fapi/v1/listenKey, userDataStream.ping", "keepAlive"),
  listenKey("DELETE /fapi/v1/listenKey, userDataStream.stop", "stop"),
];

export function read(names: string, weight: Route["weight"], accepts: string, handler: (call: Call) => object): Route {
  return signed<UsdmBroker>(names, weight, accepts, (call) => {
    assert(call.client.usdm !== undefined, "where there are futures, every client has a futures account");
    return handler({ ...call, account: call.client.usdm });
  });
}

function listenKey(names: string, step: "start" | "keepAlive" | "stop"): Route {
  return { ...read(names, 1, "", ({ users, account }) => users[step](account)), security: "key" };
}

function refuseEnabling({ params }: Call, setting: string): void {
  if (params.flag(setting) ?? params.missing(setting)) refuse(-1020, "This operation is not supported.");
}

function noOrder(): never {
  refuse(-2013, "Order does not exist.");
}

function holdingsOf({ broker, account, params }: Call): Holding[] {
  return broker.marketsOf(params).map((market) => account.in(market));
}

function positions(call: Call, version: Version): object {
  const holdings = holdingsOf(call);
  return positionsOf(call.account, version)
    .filter(({ holding }) => holdings.includes(holding))
    .map((position) => positionRisk(position, version));
}

function symbolConfig(holding: Holding): object {
  return {
    symbol: holding.contract.market.symbol,
    marginType: holding.isIsolated ? "ISOLATED" : "CROSSED",
    isAutoAddMargin: false,
    leverage: holding.leverage,
    maxNotionalValue: amountText(holding.notionalMax(), 0),
  };
}

function leverageBrackets({ broker, params }: Call): object {
  const plain = (amount: Amount): number => Number(amountText(amount));
  const brackets = BRACKETS.map(({ leverage, cap, rate, deduction }, index) => ({
    bracket: index + 1,
    initialLeverage: leverage,
    notionalCap: plain(cap),
    notionalFloor: plain(BRACKETS[index - 1]?.cap ?? 0n),
    maintMarginRatio: plain(rate),
    cum: plain(deduction),
  }));
  return broker.marketsOf(params).map(({ symbol }) => ({ symbol, brackets }));
}

function userTrades(call: Call): object {
  const orderId = call.params.integer("orderId");
  const fills = holdingOf(call).fills.filter(({ order }) => orderId === undefined || order.id === orderId);
  return page(fills, limitSpan(call.params, "usdm")).map(tradeRow);
}

export function tradeRow(fill: Holding["fills"][number]): object {
  const { id, order, ticks, lots, fee, feeAsset, realizedPnl, time, isMaker } = fill;
  return {
    symbol: order.market.symbol,
    id,
    orderId: order.id,
    side: order.side,
    price: order.market.priceText(ticks),
    qty: order.market.qtyText(lots),
    realizedPnl: amountText(realizedPnl),
    quoteQty: amountText(order.market.notional(ticks, lots)),
    commission: amountText(fee),
    commissionAsset: feeAsset,
    marginAsset: feeAsset,
    pair: order.market.symbol,
    baseQty: "0",
    time,
    positionSide: order.position.side,
    buyer: order.side === "BUY",
    maker: isMaker,
  };
}

function income({ broker, account, params }: Call): object {
  const only = {
    symbol: params.has("symbol") ? broker.marketOf(params).symbol : undefined,
    type: params.text("incomeType"),
  };
  const rows = account.income.filter(
    ({ symbol, type }) => (only.symbol ?? symbol) === symbol && (only.type ?? type) === type,
  );
  return page(rows, params, "fromId", 100).map((row) => incomeRow(row, account));
}

export function incomeRow({ id, symbol, type, amount, time, tradeId }: Income, account: UsdmAccount): object {
  return {
    symbol,
    incomeType: type,
    income: amountText(amount),
    asset: account.asset,
    info: tradeId || type,
    time,
    tranId: id,
    tradeId,
  };
}
