import { amountText, ZERO_TEXT } from "../amount.ts";
import type { ClientFill } from "../client-order.ts";
import { JsonText } from "../json-text.ts";
import type { Peg } from "./peg.ts";
import type { OrderList, SpotOrder } from "./spot-account.ts";

type Payload = Record<string, unknown>;

export function orderAck({ market, id, list, clientId, updateTime }: SpotOrder): Payload {
  return {
    symbol: market.symbol,
    orderId: id,
    orderListId: list?.id ?? -1,
    clientOrderId: clientId,
    transactTime: updateTime,
  };
}

export function orderResult(order: SpotOrder): Payload {
  const { market, trigger, prevented } = order;
  const result: Payload = {
    symbol: market.symbol,
    orderId: order.id,
    orderListId: order.list?.id ?? -1,
    clientOrderId: order.clientId,
    transactTime: order.updateTime,
    price: market.priceText(order.ticks),
    origQty: market.qtyText(order.lots),
    executedQty: market.qtyText(order.filledLots),
    origQuoteOrderQty: amountText(order.quoteOrderQty),
    cummulativeQuoteQty: amountText(order.filledQuote),
    status: order.status,
    timeInForce: order.timeInForce,
    type: order.type,
    side: order.side,
    workingTime: order.workingTime,
    selfTradePreventionMode: order.prevention,
  };
  if (order.awaitsProceeds) delete result["origQty"];
  if (trigger?.stopTicks) result["stopPrice"] = market.priceText(trigger.stopTicks);
  if (trigger?.trailBps) Object.assign(result, { trailingDelta: trigger.trailBps, trailingTime: trigger.trailingTime });
  if (order.icebergLots > 0) result["icebergQty"] = market.qtyText(order.icebergLots);
  if (order.strategyId !== undefined) result["strategyId"] = order.strategyId;
  if (order.strategyType !== undefined) result["strategyType"] = order.strategyType;
  if (order.expiryReason) result["expiryReason"] = order.expiryReason;
  if (order.peg) {
    const { p, gP, gOT, gOV, gp } = pegFields(order, order.peg);
    Object.assign(result, { price: p, pegPriceType: gP, pegOffsetType: gOT, pegOffsetValue: gOV, peggedPrice: gp });
  }
  if (prevented)
    Object.assign(result, {
      preventedMatchId: prevented.matchId,
      preventedQuantity: market.qtyText(order.preventedLots),
    });
  return result;
}

/** The `FULL` response, for an order that has just been placed. */
export function orderFull(order: SpotOrder): object {
  const { market } = order;
  const matches = order.account.in(market).preventedMatches;
  const hasPrevented = matches.at(-1)?.orderIds[0] === order.id;
  if (!hasPrevented && isPlainAndResting(order)) return plainAndResting(order);
  const result = orderResult(order);
  result["fills"] = fillsOf(order).map(({ ticks, lots, fee, feeAsset, id }) => ({
    price: market.priceText(ticks),
    qty: market.qtyText(lots),
    commission: amountText(fee),
    commissionAsset: feeAsset,
    tradeId: id,
  }));
  if (hasPrevented)
    result["preventedMatches"] = matches
      .slice(matches.findLastIndex(({ orderIds }) => orderIds[0] !== order.id) + 1)
      .map(({ body }) => body);
  return result;
}

function isPlainAndResting({ status, type, icebergLots, list, peg, strategyId, strategyType }: SpotOrder): boolean {
  return (
    status === "NEW" &&
    type === "LIMIT" &&
    icebergLots === 0 &&
    (list ?? peg ?? strategyId ?? strategyType) === undefined
  );
}

/** The most frequent response, written out for speed. Symbols and client ids have no character to escape. */
function plainAndResting(order: SpotOrder): JsonText {
  const { market, id, clientId, updateTime, ticks, lots, timeInForce, side, workingTime, prevention } = order;
  return new JsonText(
    `{"symbol":"${market.symbol}","orderId":${id},"orderListId":-1,"clientOrderId":"${clientId}","transactTime":${updateTime},"price":"${market.priceText(ticks)}","origQty":"${market.qtyText(lots)}","executedQty":"0.00000000","origQuoteOrderQty":"0.00000000","cummulativeQuoteQty":"0.00000000","status":"NEW","timeInForce":"${timeInForce}","type":"LIMIT","side":"${side}","workingTime":${workingTime},"selfTradePreventionMode":"${prevention}","fills":[]}`,
  );
}

export function fillsOf(order: SpotOrder): ClientFill<SpotOrder>[] {
  const { fills } = order.account.in(order.market);
  const found = [];
  for (let index = fills.length - 1, lots = order.filledLots; lots > 0 && index >= 0; index--) {
    if (fills[index].order !== order) continue;
    found.push(fills[index]);
    lots -= fills[index].lots;
  }
  return found.reverse();
}

export function orderStatus(order: SpotOrder): Payload {
  const { time, updateTime, workingTime } = order;
  const result = orderResult(order);
  result["stopPrice"] ??= ZERO_TEXT;
  result["icebergQty"] ??= ZERO_TEXT;
  return Object.assign(result, { transactTime: undefined, time, updateTime, isWorking: workingTime >= 0 });
}

export function orderCanceled(order: SpotOrder): Payload {
  const ids = { origClientOrderId: order.clientId, clientOrderId: order.request?.clientId, workingTime: undefined };
  return Object.assign(orderResult(order), ids);
}

export function orderAmended(order: SpotOrder): Payload {
  const { origQty, origQuoteOrderQty, cummulativeQuoteQty, ...rest } = orderResult(order);
  return {
    ...rest,
    transactTime: undefined,
    origClientOrderId: order.request?.origClientId,
    qty: origQty,
    preventedQty: order.market.qtyText(order.preventedLots),
    quoteOrderQty: origQuoteOrderQty,
    cumulativeQuoteQty: cummulativeQuoteQty,
  };
}

export function listStatus({ id, working, isDone, clientId, orders }: OrderList): Payload {
  const { symbol } = orders[0].market;
  return {
    orderListId: id,
    contingencyType: working === undefined ? "OCO" : "OTO",
    listStatusType: isDone ? "ALL_DONE" : "EXEC_STARTED",
    listOrderStatus: isDone ? "ALL_DONE" : "EXECUTING",
    listClientOrderId: clientId,
    transactionTime: Math.max(...orders.map(({ updateTime }) => updateTime)),
    symbol,
    orders: orders.map((order) => ({ symbol, orderId: order.id, clientOrderId: order.clientId })),
  };
}

export function listEvent(list: OrderList): Payload {
  const { symbol: s, contingencyType: c, listStatusType: l, listOrderStatus: L, transactionTime: T } = listStatus(list);
  const O = list.orders.map(({ id, clientId }) => ({ s, i: id, c: clientId }));
  return { e: "listStatus", E: T, s, g: list.id, c, l, L, r: "NONE", C: list.clientId, T, O };
}

export function executionReport(
  order: SpotOrder,
  execution: string,
  executionId: number,
  fill?: ClientFill<SpotOrder>,
): Payload {
  const { market, trigger, prevented } = order;
  const request = execution === "CANCELED" || execution === "REPLACED" ? order.request : undefined;
  return {
    e: "executionReport",
    E: order.updateTime,
    s: market.symbol,
    c: request?.clientId ?? order.clientId,
    S: order.side,
    o: order.type,
    f: order.timeInForce,
    q: market.qtyText(order.lots),
    p: market.priceText(order.ticks),
    P: market.priceText(trigger?.stopTicks ?? 0),
    F: market.qtyText(order.icebergLots),
    g: order.list?.id ?? -1,
    C: request?.origClientId ?? "",
    x: execution,
    X: order.status,
    r: "NONE",
    i: order.id,
    l: market.qtyText(fill?.lots ?? 0),
    z: market.qtyText(order.filledLots),
    L: market.priceText(fill?.ticks ?? 0),
    n: fill ? amountText(fill.fee) : "0",
    N: fill?.feeAsset ?? null,
    T: order.updateTime,
    t: fill?.id ?? -1,
    I: executionId,
    w: order.isOpen && order.workingTime >= 0,
    m: fill?.isMaker ?? false,
    M: fill !== undefined,
    O: order.time,
    Z: amountText(order.filledQuote),
    Y: fill ? amountText(market.notional(fill.ticks, fill.lots)) : ZERO_TEXT,
    Q: amountText(order.quoteOrderQty),
    W: order.workingTime < 0 ? undefined : order.workingTime,
    V: order.prevention,
    j: order.strategyId,
    J: order.strategyType,
    eR: order.expiryReason,
    ...(order.peg && pegFields(order, order.peg)),
    ...(trigger?.trailBps ? { d: trigger.trailBps, D: trigger.trailingTime } : undefined),
    ...(prevented && {
      v: prevented.matchId,
      A: market.qtyText(order.preventedLots),
      B: market.qtyText(prevented.lots),
      u: -1,
      U: prevented.counterOrderId,
      Cs: market.symbol,
    }),
  };
}

function pegFields({ market, ticks, workingTime }: SpotOrder, { priceType, offset, limitTicks }: Peg): Payload {
  return {
    p: market.priceText(limitTicks),
    gP: priceType,
    gOT: offset === undefined ? undefined : "PRICE_LEVEL",
    gOV: offset,
    gp: workingTime < 0 ? undefined : market.priceText(ticks),
  };
}
