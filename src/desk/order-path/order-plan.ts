import { TimeInForce } from "../../model/order-flags.ts";
import type { Execution } from "../execution/execution.ts";
import type { PartOf } from "../model/contingent-order.ts";
import type { Intent } from "../model/intent.ts";
import type { OrderPlan } from "../model/order-record.ts";
import type { RestingStop } from "../model/venue-port.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { RiskDecision, RiskEngine } from "../risk/risk-engine.ts";
import { reducesAccount } from "./closing-orders.ts";

/** The order that an intent has been allowed to become. */
export function planOf(
  intent: Intent,
  decision: Extract<RiskDecision, { kind: "allowed" }>,
  execution: Execution,
  desk: RiskDesk,
): OrderPlan {
  // Only a closing order passes the risk stage with such a price.
  const meetsOwn = desk.ownPrices[intent.market].wouldMeet(intent.side, decision.priceTicks);
  const plan: OrderPlan = {
    number: decision.order,
    agent: intent.agent,
    intent: intent.number,
    market: intent.market,
    side: intent.side,
    qtyLots: decision.lots,
    limitTicks: intent.limitTicks,
    worstTicks: decision.priceTicks,
    midHalfTicks: intent.basis.midHalfTicks,
    timeInForce: intent.timeInForce ?? TimeInForce.GTC,
    postOnly: intent.postOnly ?? false,
    reduceOnly: intent.reduceOnly ?? false,
    handling: intent.handling,
    cancelsOwn: meetsOwn || intent.isExit,
    exits: intent.exits,
    part: intent.part,
    parent: intent.parent,
    label: intent.label,
  };
  return reducesAccount(intent, decision.lots, execution, desk) ? { ...plan, reducesAccount: true } : plan;
}

/** A protective stop for lots that an agent holds. */
export interface StopTerms extends Pick<OrderPlan, "agent" | "market" | "side" | "qtyLots" | "label" | "supersedes"> {
  readonly stop: RestingStop;
  readonly part: PartOf;
}

export function stopPlanOf(terms: StopTerms, risk: RiskEngine): OrderPlan {
  const limitTicks = terms.stop.targetTicks ?? terms.stop.limitTicks ?? terms.stop.triggerTicks;
  return {
    ...terms,
    number: risk.state.nextOrder,
    intent: 0,
    limitTicks,
    worstTicks: limitTicks,
    midHalfTicks: 0,
    timeInForce: TimeInForce.GTC,
    postOnly: false,
    reduceOnly: true,
    reducesAccount: true,
    cancelsOwn: true,
  };
}
