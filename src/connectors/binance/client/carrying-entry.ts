import { assert } from "../../../core/assert.ts";
import type { ExchangeOrder, ExchangeOrderRequest } from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { CARRIED_SUFFIX, legsAnswer } from "./answers.ts";
import type { Listing } from "./listings.ts";
import { stopLimitOf } from "./listings.ts";
import type { BinanceRest, Query } from "./rest.ts";

/**
 * Sends a spot purchase and its stop as an OPO list ("one pays the other"), whose stop sells what the purchase has
 * received. A plain OTO list would need those coins in advance.
 * @returns the purchase
 */
export async function submitCarrying(
  rest: BinanceRest,
  order: ExchangeOrderRequest,
  listing: Listing | undefined,
): Promise<ExchangeOrder> {
  const { symbol, clientOrderId, side, price, qty, timeInForce, carries } = order;
  assert(carries !== undefined && side === "buy", "only a purchase carries a stop");
  const pendingPrice = stopLimitOf({ side: "sell", stop: carries }, listing);
  const query: Query = {
    symbol,
    newOrderRespType: "RESULT",
    selfTradePreventionMode: "EXPIRE_MAKER",
    workingClientOrderId: clientOrderId,
    workingSide: "BUY",
    workingPrice: price,
    workingQuantity: qty,
    ...(timeInForce === "postOnly"
      ? { workingType: "LIMIT_MAKER" }
      : { workingType: "LIMIT", workingTimeInForce: timeInForce }),
    pendingClientOrderId: carries.clientOrderId + CARRIED_SUFFIX,
    pendingSide: "SELL",
    pendingStopPrice: carries.triggerPrice,
    ...(pendingPrice === undefined
      ? { pendingType: "STOP_LOSS" }
      : { pendingType: "STOP_LOSS_LIMIT", pendingTimeInForce: "GTC", pendingPrice }),
  };
  const orders = await rest.send(
    { method: "POST", path: "orderList/opo", socketMethod: "orderList.place.opo", query, weight: 1, kind: "order" },
    legsAnswer,
  );
  const purchase = orders.find((each) => each.clientOrderId === clientOrderId);
  if (purchase === undefined) throw new ConnectorError("unknown", `the list lacks its order ${clientOrderId}`);
  return purchase;
}
