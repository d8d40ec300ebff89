// Sessions without the rule `bounded-entries` replay with these: a market order with a bound left as an IOC limit.
import type { OrderRequest } from "../../agents/hosted-agent.ts";
import { exitTicks } from "../../desk/risk/exit-price.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Held } from "./purchase-funds.ts";

/** The bound of a repeat did not count while the order waited for its funds. */
export function withBoundSetAside(request: OrderRequest): OrderRequest {
  const { boundTicks, attempt } = request;
  if (boundTicks === undefined) return request;
  return { ...request, boundTicks: undefined, attempt: attempt && { ...attempt, worstTicks: boundTicks } };
}

/** The request's own bound is the one that its funds have set. */
export function withBoundAsLimit(risk: RiskDesk, { agent, market, request: funded }: Held): OrderRequest {
  const { boundTicks: nearTicks, side, attempt } = funded;
  const near = nearTicks !== undefined && { limitTicks: nearTicks, timeInForce: TimeInForce.IOC };
  const request = { ...funded, boundTicks: undefined, ...near };
  const boundTicks = attempt && (attempt.worstTicks ?? request.limitTicks);
  if (boundTicks === undefined) return request;
  const ownTicks = request.limitTicks ?? exitTicks(risk, { agent, market, side }) ?? boundTicks;
  const worstTicks = side === Side.buy ? Math.min(ownTicks, boundTicks) : Math.max(ownTicks, boundTicks);
  return { ...request, limitTicks: risk.ownPrices[market].clearOf(side, worstTicks), timeInForce: TimeInForce.IOC };
}
