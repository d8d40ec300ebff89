import type { Lots } from "../../core/units.ts";
import { activeLeg, claimOf, isTriggered } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { targetLots } from "./contingent-parts.ts";

interface Exits {
  exitsOf(agent: number, market: number): Iterable<ContingentOrder>;
  sentLots(number: number): Lots;
}

/**
 * Divides each position of these orders among its take-profits, in the order in which they would trade. At equal prices,
 * what rests already stays. @returns the most lots that each may offer
 */
export function targetShares(
  orders: readonly ContingentOrder[],
  exits: Exits,
  desk: RiskDesk,
): ReadonlyMap<ContingentOrder, Lots> {
  const { exposure } = desk;
  const shares = new Map<ContingentOrder, Lots>();
  const divided = new Set<string>();
  for (const order of orders.filter(isTarget)) {
    const { agent, market } = order;
    const { side } = activeLeg(order);
    const position = `${agent} ${market} ${side}`;
    if (divided.has(position)) continue;
    divided.add(position);
    const targets = [...exits.exitsOf(agent, market)]
      .filter((exit) => isTarget(exit) && activeLeg(exit).side === side)
      .map((exit) => ({ exit, reach: claimOf(exit).reach, sentLots: exits.sentLots(exit.number) }))
      .sort((a, b) => b.reach - a.reach || b.sentLots / b.exit.lots - a.sentLots / a.exit.lots);
    const freeLots = exposure.closable(agent, market, side) - exposure.working(agent, market, side);
    let leftLots = targets.reduce((sum, { sentLots }) => sum + sentLots, freeLots);
    for (const { exit } of targets) {
      shares.set(exit, leftLots);
      leftLots -= targetLots(exit, desk);
    }
  }
  return shares;
}

function isTarget(order: ContingentOrder): boolean {
  return order.isExit && order.lots > 0 && order.active !== undefined && !isTriggered(order);
}
