import type { Lots } from "../../core/units.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { Reach, RiskRequest } from "./request.ts";
import { allow } from "./request.ts";

/**
 * The part of an order that only reduces its agent's position, whatever happens to the agent's other orders. This part
 * may pass while new risk is blocked, so that a position can always be closed.
 */
export function reducibleLots({ intent, market, yieldingLots }: RiskRequest, { exposure }: RiskDesk): Lots {
  return Math.max(0, yieldingLots - exposure.worst(intent.agent, market.number, intent.side));
}

/**
 * Allows only the reducing part of an order, and records why the rest is denied. That part is the same for every scope,
 * so the first scope decides.
 */
export function allowReducing(request: RiskRequest, desk: RiskDesk, why: Partial<Reach> = {}): Lots {
  const lots = reducibleLots(request, desk);
  return lots >= request.lots ? request.lots : allow(request, lots, { limit: lots, found: request.lots, ...why });
}

/** Whether it is a way out at a real exchange, which no limit on positions may block, even if it ends a hedge. */
export function leavesRealPosition({ intent }: RiskRequest, { rules }: RiskDesk): boolean {
  return intent.reduceOnly === true && rules[intent.market] !== undefined;
}
