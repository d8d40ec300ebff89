import type { Mutable } from "../../core/mutable.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { HostedAgent } from "../hosted-agent.ts";
import { type Attempt, type OrderRequest, requestOf } from "../order-request.ts";
import type { OwnOrder } from "./working-orders.ts";

interface Sending {
  readonly exits: OrderRequest["exits"];
  readonly attempt: Attempt;
  readonly isAtClose: boolean;
}

/** A strategy's order as its host gets it. Stored backtests have hashed it as JSON, so its keys must keep their order. */
export function requestToSend(agent: HostedAgent, own: OwnOrder, { exits, attempt, isAtClose }: Sending): OrderRequest {
  const { id, order, isTarget, isFitted, goal, expiresMs } = own;
  const { store, originMs } = agent.host.port;
  const request: Mutable<OrderRequest> = requestOf(agent.name, order, id);
  request.exits = exits;
  request.label = { orderId: id, tag: order.tag, joins: order.exits === undefined ? "nearest" : "equal" };
  request.isTarget = isFitted === true || isTarget;
  request.attempt = store === undefined || goal === undefined ? undefined : attempt;
  request.expiresNs = expiresMs === undefined ? undefined : (expiresMs - originMs) * NS_PER_MILLISECOND;
  if (isAtClose) request.isAtClose = true;
  return request;
}
