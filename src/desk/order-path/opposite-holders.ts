// A contract in which some of a desk's agents are long and others short. The exchange knows only their sum, the net position.
import type { Lots } from "../../core/units.ts";
import { leastSaleLots } from "../model/dust.ts";
import { hasReduceOnly } from "../model/market-rules.ts";
import type { MarketRules } from "../model/market-rules.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { Side } from "../../model/side.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { openLotsOf } from "./yielding-orders.ts";

/** Whether agents are on both sides of a contract that has reduce-only orders. */
export function hasBothSides({ rules, roster, exposure }: RiskDesk, market: number): boolean {
  if (!hasReduceOnly(rules[market])) return false;
  const hasLong = roster.agents.some((_, agent) => exposure.held(agent, market) > 0);
  return hasLong && roster.agents.some((_, agent) => exposure.held(agent, market) < 0);
}

/** The lots of the net position that an order of this side can close; 0 if it would enlarge that. */
export function netLots({ exposure, scopes }: RiskDesk, market: number, side: Side): Lots {
  return exposure.closable(scopes.portfolio.row, market, side);
}

/** The fewest lots of an order that is not reduce-only, given the value of one. An exchange may exempt only those that are. */
export function leastPlainLots(rules: MarketRules, unitsOfLot: number): Lots {
  return leastSaleLots({ ...rules, exemptsReduceOnly: false }, unitsOfLot);
}

/** Whether an order is reduce-only at the exchange, and the other side has left the net position too small for it. */
export function exceedsNet(order: OrderRecord, desk: RiskDesk): boolean {
  const { market, side, reducesAccount } = order.plan;
  return reducesAccount === true && hasBothSides(desk, market) && openLotsOf([order]) > netLots(desk, market, side);
}
