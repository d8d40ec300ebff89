import type { FixMessage } from "../../../fix/message.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { ApiError, attempt, refuse } from "../../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../../venues/broker/broker-market.ts";
import type { Values } from "../../../venues/broker/params.ts";
import { CLIENT_ID } from "../../../venues/broker/spot/spot-checks.ts";
import type { Order } from "../client-orders.ts";
import { findOrder, isOpen, targetOf } from "../client-orders.ts";
import {
  choice,
  optionalChoice,
  optionalDecimal,
  orderTermsOf,
  SIDES,
  single,
  TIMES_IN_FORCE,
} from "../read-fields.ts";
import { marketOf } from "./instruments.ts";
import type { Call } from "./reports.ts";
import { executionReport, rejection } from "./reports.ts";

const TYPES = {
  spot: { 1: "MARKET", 2: "LIMIT", 3: "STOP_LOSS", 4: "STOP_LOSS_LIMIT" },
  usdm: { 1: "MARKET", 2: "LIMIT", 3: "STOP_MARKET", 4: "STOP" },
};
/** By OrdRejReason. */
const REFUSALS = { 1: /Invalid symbol/, 2: /closed|halted/i, 3: /insufficient/, 6: /duplicate/i };
/** MinQty, MaxFloor, ExpireTime, CashOrderQty, MaxShow and DisplayQty. To ignore one would place another order. */
const UNSUPPORTED_TAGS = [110, 111, 126, 152, 210, 1138];

/** NewOrderSingle */
export function place(call: Call): void {
  const { client, message } = call;
  const terms = orderTermsOf(message, CLIENT_ID);
  const refusal = attempt(() => {
    checkAccount(call);
    const market = marketOf(call.exchange, message);
    const params = { ...terms, ...typeOf(message, market) };
    const known = findOrder(client.account, market, message.required(Tag.clOrdId));
    if (!known) return client.act(market, params["algoType"] ? "algoOrder.place" : "order.place", params);
    if (!message.flag(Tag.possDupFlag) && !message.flag(Tag.possResend)) refuse(-2010, "Duplicate order sent.");
    client.send("8", executionReport(call, { order: known, execution: "STATUS" }));
    return undefined;
  });
  if (refusal === undefined) return;
  const [ordRejReason] = Object.entries(REFUSALS).find(([, pattern]) => pattern.test(refusal.message)) ?? [0];
  client.send("8", rejection(call, refusal.message, { ordRejReason, orderQty: terms["quantity"] }));
}

/** OrderCancelRequest and OrderCancelReplaceRequest */
export function cancelOrReplace(call: Call): void {
  const { client, message } = call;
  const clOrdId = single(message, Tag.clOrdId);
  const order = orderNamedBy(call, Tag.origClOrdId);
  const refusal = attempt(() => {
    checkAccount(call);
    if (!order || !isOpen(order)) refuse(-2011, order ? "Too late: the order has ended." : "Unknown order sent.");
    if (message.type === "F") return client.cancel(order, clOrdId);
    const params = { ...orderTermsOf(message, CLIENT_ID), ...typeOf(message, order.market), ...targetOf(order) };
    if (findOrder(client.account, order.market, clOrdId)) refuse(-2010, "Duplicate order sent.");
    return client.act(order.market, "order.replace", params);
  });
  if (refusal === undefined) return;
  const { orderId = "NONE", ordStatus = "8" } = order ? executionReport(call, { order, execution: "STATUS" }) : {};
  client.send("9", {
    orderId,
    clOrdId,
    origClOrdId: message.get(Tag.origClOrdId) ?? order?.clientId ?? "NONE",
    ordStatus,
    cxlRejResponseTo: message.type === "F" ? 1 : 2,
    cxlRejReason: order === undefined ? 1 : isOpen(order) ? 2 : 0,
    text: refusal.message,
  });
}

/** The exchange's id prevails over the client's. */
export function orderNamedBy({ client, exchange, message }: Call, clientIdTag: number): Order | undefined {
  optionalChoice(message, Tag.side, SIDES);
  const orderId = message.get(Tag.orderId) ?? "";
  const id = /^\d{1,15}$/.test(orderId) ? Number(orderId) : single(message, clientIdTag);
  const market = attempt(() => marketOf(exchange, message));
  return market instanceof ApiError ? undefined : findOrder(client.account, market, id);
}

export function checkAccount({ message, account }: Call): void {
  if ((message.get(Tag.account) ?? account) !== account)
    refuse(-2015, `Unknown account: this session trades for ${account}.`);
}

function typeOf(message: FixMessage, { product }: BrokerMarket): Values {
  const type = choice(message, Tag.ordType, TYPES[product]);
  const [hasLimit, hasStop] = ["24", "34"].map((codes) => codes.includes(message.required(Tag.ordType)));
  for (const tag of [Tag.orderQty, ...(hasLimit ? [Tag.price] : []), ...(hasStop ? [Tag.stopPx] : [])])
    message.required(tag);
  const stop = optionalDecimal(message, Tag.stopPx);
  const lasting = optionalChoice(message, Tag.timeInForce, { 0: "GTC", ...TIMES_IN_FORCE }) ?? "GTC";
  const instructions = new Set(message.get(Tag.execInst)?.split(" "));
  const isPostOnly = type === "LIMIT" && lasting === "GTC" && instructions.delete("6");
  const isReduceOnly = product === "usdm" && instructions.delete("E");
  const unsupported = [
    ...UNSUPPORTED_TAGS,
    ...(hasStop ? [] : [Tag.stopPx]),
    ...(instructions.size > 0 ? [Tag.execInst] : []),
  ].find((tag) => message.get(tag) !== undefined);
  if (unsupported !== undefined) refuse(-1014, `Tag ${unsupported} is not supported on this order.`);
  if (!hasLimit && lasting === "FOK") refuse(-1014, "Fill or kill needs a limit price.");
  const timeInForce = hasLimit ? lasting : undefined;
  if (product === "spot")
    return { ...(isPostOnly ? { type: "LIMIT_MAKER" } : { type, timeInForce }), stopPrice: stop, feeInQuote: "true" };
  return {
    type,
    timeInForce: isPostOnly ? "GTX" : timeInForce,
    reduceOnly: isReduceOnly ? "true" : undefined,
    ...(hasStop && { algoType: "CONDITIONAL", triggerPrice: stop, clientAlgoId: message.get(Tag.clOrdId) }),
  };
}
