import type { Mutable } from "../../core/mutable.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { HostedAgent, OrderTerms } from "../hosted-agent.ts";
import { type Attempt, type OrderRequest, requestOf } from "../order-request.ts";
import { rulesOfSource } from "./order-source.ts";
import { isOnce } from "./position-orders.ts";
import type { OwnOrder } from "./working-orders.ts";

export interface Sending {
  readonly exits: OrderRequest["exits"];
  readonly attempt: Attempt & Pick<OrderRequest, "boundTicks">;
  readonly isAtClose: boolean;
  /** For the rest of a limit order. The order keeps its own terms until these are accepted. */
  readonly rest: OrderTerms | undefined;
}

/** A strategy's order as its host gets it. Stored backtests have hashed it as JSON, so its keys must keep their order. */
export function requestToSend(agent: HostedAgent, own: OwnOrder, sending: Sending): OrderRequest {
  const { exits, attempt, isAtClose, rest } = sending;
  const { id, order, source, isFitted, goal, expiresMs } = own;
  const { store, originMs, hedges } = agent.host.port;
  const request: Mutable<OrderRequest> = requestOf(agent.name, order, id);
  request.exits = exits;
  request.label = { orderId: id, tag: order.tag, joins: order.exits === undefined ? "nearest" : "equal" };
  request.isTarget = isFitted === true || rulesOfSource(source).isCutToCash === "always";
  request.attempt = store === undefined || goal === undefined ? undefined : attempt;
  request.expiresNs = expiresMs === undefined ? undefined : (expiresMs - originMs) * NS_PER_MILLISECOND;
  if (attempt.boundTicks !== undefined) request.boundTicks = attempt.boundTicks;
  if (store !== undefined && request.legs !== undefined) request.decidedTicks = own.decidedTicks ?? 0;
  const isRepeatedSale = goal !== undefined && order.reduceOnly === true && !isOnce(own);
  if (isRepeatedSale && hedges.closesInSteps && hedges.rules().some(({ lead }) => lead === own.market))
    request.mayGoInSteps = true;
  if (isAtClose) request.isAtClose = true;
  if (rest === undefined) return request;
  return {
    ...request,
    limitTicks: rest.priceTicks,
    qtyLots: rest.qtyLots,
    size: undefined,
    filledLots: own.filledLots,
  };
}
