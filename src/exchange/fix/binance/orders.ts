import type { FixMessage } from "../../../fix/message.ts";
import { timestampOf } from "../../../fix/message.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { amountText } from "../../../venues/broker/amount.ts";
import { ApiError, refuse } from "../../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../../venues/broker/broker-market.ts";
import { PREVENTION_MODES } from "../../../venues/broker/client-order.ts";
import type { Values } from "../../../venues/broker/params.ts";
import type { SpotOrder } from "../../../venues/broker/spot/spot-account.ts";
import { CLIENT_ID } from "../../../venues/broker/spot/spot-checks.ts";
import type { Change } from "../client-orders.ts";
import { openOrdersOf, rejectionOf, reportOf, tradeOf } from "../client-orders.ts";
import type { FixClient } from "../fix-client.ts";
import { choice, optionalChoice, optionalDecimal, orderTermsOf, single, TIMES_IN_FORCE } from "../read-fields.ts";

const PREVENTIONS = Object.fromEntries(PREVENTION_MODES.map((mode, at) => [at + 1, mode]));
/** A stop is activated by a move of the last price. */
const TRIGGER = { triggerType: "4", triggerAction: "1", triggerPriceType: "2" } as const;

export function place(client: FixClient, message: FixMessage): void {
  rejectOrder(client, message, client.act(marketOf(client, message), "order.place", orderOf(message)));
}

export function cancel(client: FixClient, message: FixMessage): void {
  rejectCancel(client, message, client.act(marketOf(client, message), "order.cancel", targetOf(message)));
}

export function cancelAndPlace(client: FixClient, message: FixMessage): void {
  const { orderId, origClientOrderId, cancelRestrictions } = targetOf(message);
  const error = client.act(marketOf(client, message), "order.cancelReplace", {
    ...orderOf(message),
    cancelReplaceMode: choice(message, Tag.cancelReplaceMode, { 1: "STOP_ON_FAILURE", 2: "ALLOW_FAILURE" }),
    orderRateLimitExceededMode: optionalChoice(message, Tag.orderRateLimitExceededMode, {
      1: "DO_NOTHING",
      2: "CANCEL_ONLY",
    }),
    cancelOrderId: orderId,
    cancelOrigClientOrderId: origClientOrderId,
    cancelNewClientOrderId: message.get(Tag.cancelClOrdId),
    cancelRestrictions,
  });
  const halves: { cancelResponse?: unknown; newOrderResponse?: unknown } = error?.data ?? {};
  rejectCancel(client, message, halves.cancelResponse ?? error);
  rejectOrder(client, message, halves.newOrderResponse ?? error);
}

export function amend(client: FixClient, message: FixMessage): void {
  const orderQty = optionalDecimal(message, Tag.orderQty);
  const error = client.act(marketOf(client, message), "order.amend.keepPriority", {
    ...targetOf(message),
    newQty: orderQty,
  });
  if (error) client.send("XAR", { ...idsOf(message), orderQty, ...reasonOf(error) });
}

export function cancelAll(client: FixClient, message: FixMessage): void {
  const market = marketOf(client, message);
  const massCancelRequestType = choice(message, Tag.massCancelRequestType, { 1: 1 });
  const orders = openOrdersOf(client.account, market);
  const error = client.act(market, "openOrders.cancelAll", targetOf(message));
  const outcome = error
    ? reasonOf(error)
    : { totalAffectedOrders: orders.filter(({ status }) => status === "CANCELED").length };
  client.send("r", { ...idsOf(message), massCancelRequestType, massCancelResponse: error ? 0 : 1, ...outcome });
}

export function executionReport(change: Change, order: SpotOrder, execId: number): NamedFields {
  const { stopPx, avgPx: _, ...common } = reportOf(change);
  const { type, trigger, request } = order;
  return {
    ...common,
    ...(change.execution === "CANCELED" && request && { clOrdId: request.clientId, origClOrdId: request.origClientId }),
    execId,
    execType: common.execType === "D" ? "C" : common.execType,
    execInst: type === "LIMIT_MAKER" ? "6" : undefined,
    lastQty: common.lastQty ?? order.market.qtyText(0),
    cumQuoteQty: amountText(order.filledQuote),
    orderCreationTime: timestampOf(order.time),
    listId: order.list?.id,
    selfTradePreventionMode: PREVENTION_MODES.indexOf(order.prevention) + 1,
    workingIndicator: order.workingTime >= 0 ? "Y" : "N",
    ...(trigger && {
      ...TRIGGER,
      triggerPrice: stopPx,
      triggerPriceDirection: (order.side === "BUY") === type.startsWith("STOP") ? "U" : "D",
      triggerTrailingDeltaBips: trigger.trailBps || undefined,
    }),
    ...tradeOf(change),
  };
}

export function marketOf({ exchange }: FixClient, named: FixMessage): BrokerMarket {
  return exchange.spot.findMarket(single(named, Tag.symbol)) ?? refuse(-1121, "Invalid symbol.");
}

function orderOf(message: FixMessage): Values {
  return {
    ...orderTermsOf(message, CLIENT_ID),
    type: typeOf(message),
    timeInForce: optionalChoice(message, Tag.timeInForce, TIMES_IN_FORCE),
    stopPrice: optionalDecimal(message, Tag.triggerPrice),
    trailingDelta: message.get(Tag.triggerTrailingDeltaBips),
    icebergQty: optionalDecimal(message, Tag.maxFloor),
    quoteOrderQty: optionalDecimal(message, Tag.cashOrderQty),
    strategyType: message.get(Tag.targetStrategy),
    strategyId: message.get(Tag.strategyId),
    selfTradePreventionMode: optionalChoice(message, Tag.selfTradePreventionMode, PREVENTIONS),
  };
}

function typeOf(message: FixMessage): string {
  const type = choice(message, Tag.ordType, { 1: "MARKET", 2: "LIMIT", 3: "STOP_LOSS", 4: "STOP_LOSS_LIMIT" });
  if (optionalChoice(message, Tag.execInst, { 6: true }))
    return type === "LIMIT" ? "LIMIT_MAKER" : refuse(-1014, "Unsupported order combination.");
  if (!type.startsWith("STOP")) return type;
  for (const [name, value] of Object.entries(TRIGGER))
    choice(message, Tag[name as keyof typeof TRIGGER], { [value]: name });
  const waitsForRise = choice(message, Tag.triggerPriceDirection, { U: true, D: false });
  return waitsForRise === (message.get(Tag.side) === "1") ? type : type.replace("STOP_LOSS", "TAKE_PROFIT");
}

function targetOf(message: FixMessage): Values {
  return {
    newClientOrderId: single(message, Tag.clOrdId, CLIENT_ID),
    orderId: message.get(Tag.orderId),
    origClientOrderId: message.get(Tag.origClOrdId),
    cancelRestrictions: optionalChoice(message, Tag.cancelRestrictions, { 1: "ONLY_NEW", 2: "ONLY_PARTIALLY_FILLED" }),
  };
}

function rejectOrder(client: FixClient, message: FixMessage, error: unknown): void {
  if (error instanceof ApiError)
    client.send("8", {
      ...rejectionOf(message, error.message),
      ordType: message.get(Tag.ordType),
      lastQty: 0,
      ordRejReason: 99,
      ...reasonOf(error),
    });
}

function rejectCancel(client: FixClient, message: FixMessage, error: unknown): void {
  if (error instanceof ApiError) client.send("9", { ...idsOf(message), cxlRejResponseTo: 1, ...reasonOf(error) });
}

function idsOf(message: FixMessage): NamedFields {
  const [origClOrdId, orderId, symbol] = [Tag.origClOrdId, Tag.orderId, Tag.symbol].map((tag) => message.get(tag));
  return { clOrdId: message.get(Tag.cancelClOrdId) ?? message.get(Tag.clOrdId), origClOrdId, orderId, symbol };
}

/** @throws {ApiError} for a malformed request (the codes -11xx), which gets a Reject instead */
function reasonOf(error: ApiError): NamedFields {
  if (Math.trunc(error.code / 100) === -11) throw error;
  return { errorCode: error.code, text: error.message };
}
