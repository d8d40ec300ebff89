// Spot moves an order by canceling it and placing another with the same client id. Only an order without fills is
// replaced, so all links of such a chain but the last are canceled and empty, and the last one stands for the whole.
import { z } from "zod";
import type { ExchangeOrder, ExchangeOrderRequest, OrderReference } from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { repeatedPage } from "../../repeated-page.ts";
import type { BinanceOrder } from "./answers.ts";
import { isOwnId, MOVED_SUFFIX, orderAnswer, PAGE_ROWS } from "./answers.ts";
import { errorOf, failureAnswer } from "./failures.ts";
import type { BinanceRest, RestRequest } from "./rest.ts";

/** What a cancel-replace says once its cancel has succeeded. */
const replaceAnswer = z.union([
  z.object({ newOrderResponse: orderAnswer }),
  z.object({ cancelResponse: orderAnswer, newOrderResponse: failureAnswer }),
]);

/** The cancel-replace that moves a post-only order. */
function spotMoveOf({ symbol, clientOrderId, side, price, qty, ...to }: ExchangeOrderRequest): RestRequest {
  return {
    method: "POST",
    path: "order/cancelReplace",
    socketMethod: "order.cancelReplace",
    query: {
      cancelNewClientOrderId: clientOrderId + MOVED_SUFFIX,
      cancelOrigClientOrderId: clientOrderId,
      cancelReplaceMode: "STOP_ON_FAILURE",
      // After a partial fill, the new order would trade that quantity again.
      cancelRestrictions: "ONLY_NEW",
      newClientOrderId: clientOrderId,
      newOrderRespType: "RESULT",
      orderRateLimitExceededMode: "DO_NOTHING",
      price,
      quantity: qty,
      selfTradePreventionMode: to.cancelsOwn ? "EXPIRE_MAKER" : to.sparesOwn && "EXPIRE_TAKER",
      side: side === "buy" ? "BUY" : "SELL",
      symbol,
      type: "LIMIT_MAKER",
    },
    weight: 1,
    kind: "order",
    needsOpenOrder: true,
    acceptsHalfDone: true,
  };
}

export async function moveOnSpot(rest: BinanceRest, to: ExchangeOrderRequest): Promise<ExchangeOrder> {
  const answer = await rest.send(spotMoveOf(to), replaceAnswer);
  if (!("cancelResponse" in answer)) return answer.newOrderResponse;
  const { outcome, message, reason } = errorOf(answer.newOrderResponse.code, answer.newOrderResponse.msg);
  if (outcome === "unknown") throw new ConnectorError("unknown", `the order was canceled, and then: ${message}`);
  return { ...answer.cancelResponse, reason: outcome === "limited" ? "rateLimited" : (reason ?? "refusedByExchange") };
}

/**
 * The last link of an order that may have been moved.
 * @param find asks for one link
 */
export async function lastLinkOf(
  rest: BinanceRest,
  order: OrderReference,
  find: (link: OrderReference) => Promise<BinanceOrder | undefined>,
): Promise<BinanceOrder | undefined> {
  const { symbol, clientOrderId, orderId } = order;
  let link = await find(order);
  if (link === undefined && clientOrderId !== undefined && isOwnId(clientOrderId)) {
    // Binance archives a link after 90 days, and documents that a canceled one takes the id that its cancel gave it.
    link = await find({ symbol, clientOrderId: orderId === undefined ? clientOrderId + MOVED_SUFFIX : clientOrderId });
  }
  while (link?.mayBeReplaced === true) {
    // The query is the quicker to know of a new order, but which of several with one id it shows is not documented.
    const named = await find({ symbol, clientOrderId: link.clientOrderId });
    const later = named !== undefined && isLater(named, link) ? named : await lastListedAfter(rest, link);
    if (later === undefined) break;
    link = later;
  }
  return link;
}

/** The newest order with a link's client id, in the list of all orders since that link. */
async function lastListedAfter(rest: BinanceRest, link: BinanceOrder): Promise<BinanceOrder | undefined> {
  let last = link;
  for (let orderId = link.orderId; ;) {
    const query = { symbol: link.symbol, orderId, limit: PAGE_ROWS };
    const page = await rest.send({ path: "allOrders", query, weight: 20 }, orderAnswer.array());
    for (const order of page) if (isLater(order, last)) last = order;
    if (page.length < PAGE_ROWS || last.mayBeReplaced !== true) return last === link ? undefined : last;
    if (BigInt(page[PAGE_ROWS - 1].orderId) <= BigInt(orderId)) throw repeatedPage();
    orderId = page[PAGE_ROWS - 1].orderId;
  }
}

function isLater(order: BinanceOrder, link: BinanceOrder): boolean {
  const isNamesake = order.clientOrderId === link.clientOrderId && order.isStop !== true;
  return isNamesake && BigInt(order.orderId) > BigInt(link.orderId);
}
