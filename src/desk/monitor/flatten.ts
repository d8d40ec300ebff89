import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import { closingLabel } from "../model/order-label.ts";
import { midHalfTicks } from "../model/reference.ts";
import { HOUSE } from "../model/roster.ts";
import type { Scope } from "../model/scope.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { legsOf } from "../risk/pair-risk.ts";

/**
 * Intents that close a scope's positions at the market: one for each agent and market without working orders, since only
 * there is it certain how much is left. Send each before taking the next, which is numbered after it.
 * @param cause why they are closed, for people
 */
export function* flattenIntents(scope: Scope, path: OrderPath, nowNs: Nanos, cause: string): Generator<Intent> {
  const { roster, listing, scopes } = path.risk.desk;
  for (const agent of roster.agents.keys()) {
    for (const market of listing.markets.keys()) {
      if (!scopes.of(market, agent).includes(scope)) continue;
      if (awaitsOrders(path.risk.desk, { agent, market })) continue;
      if (followsLead(path.risk.desk, scope, { agent, market })) continue;
      const intent = closingIntent(path, { agent, market }, nowNs, cause);
      if (intent !== undefined) yield intent;
    }
  }
}

/** On a real account the house has what the owner holds, and dust. The desk closes neither. */
export function isOwners({ rules }: RiskDesk, { agent, market }: Pick<Intent, "agent" | "market">): boolean {
  return agent === HOUSE && rules[market] !== undefined;
}

/** At a pool, an entry that was canceled or has failed stays open until that is final. An exit cannot wait so long. */
export function awaitsOrders(
  { exposure, listing }: RiskDesk,
  { agent, market }: Pick<Intent, "agent" | "market">,
): boolean {
  const closingSide = exposure.held(agent, market) > 0 ? Side.sell : Side.buy;
  if (exposure.working(agent, market, closingSide) > 0) return true;
  return listing.markets[market].swaps === undefined && exposure.working(agent, market, oppositeOf(closingSide)) > 0;
}

/** Whether a position is a hedge that its rule takes down as the lead is closed. It stays if that cannot be closed. */
function followsLead(desk: RiskDesk, scope: Scope, { agent, market }: Pick<Intent, "agent" | "market">): boolean {
  const pair = desk.hedges.of(agent, market);
  if (pair?.hedge !== market || !desk.scopes.of(pair.lead, agent).includes(scope)) return false;
  const { lead } = legsOf(desk, pair);
  return Math.abs(lead.lots) >= lead.leastToClose;
}

/**
 * The intent that closes an agent's position at the market. It goes through the risk stage as a reducing order, so it
 * stays within the price and size limits. Any remainder is left for the next attempt.
 */
export function closingIntent(
  { risk, portfolio, exits }: OrderPath,
  { agent, market }: Pick<Intent, "agent" | "market">,
  nowNs: Nanos,
  cause: string,
): Intent | undefined {
  if (isOwners(risk.desk, { agent, market })) return undefined;
  const { lots } = portfolio.subAccounts[agent].positions[market];
  const side = lots > 0 ? Side.sell : Side.buy;
  if (lots === 0) return undefined;
  const most = Math.min(Math.abs(lots), portfolio.listing.markets[market].listed.instrument.qtyLotsMax);
  const next = exits.next({ agent, market, side, qtyLots: affordableLots(risk.desk, market, agent, side, most) });
  if (next === undefined) return undefined;
  return {
    number: risk.nextIntent(agent),
    agent,
    market,
    side,
    qtyLots: next.qtyLots,
    limitTicks: sparingOwn(risk.desk, market, side, next.limitTicks),
    timeInForce: TimeInForce.IOC,
    isExit: true,
    label: closingLabel(cause),
    madeNs: nowNs,
    expiresNs: nowNs,
    basis: { sequence: 0, midHalfTicks: midHalfTicks(risk.desk.references[market]) },
  };
}

/** A price short of the desk's own orders. If one of them is the best, the exit goes through it, which cancels it. */
function sparingOwn(desk: RiskDesk, market: number, side: Side, worstTicks: Ticks): Ticks {
  const { bidTicks, askTicks } = desk.references[market];
  const limitTicks = desk.ownPrices[market].clearOf(side, worstTicks);
  const isTaking = side === Side.buy ? limitTicks >= askTicks : limitTicks <= bidTicks;
  return isTaking ? limitTicks : worstTicks;
}

/** As much as the book holds without more slippage than allowed: a part of a position is closed rather than nothing. */
function affordableLots(desk: RiskDesk, market: number, agent: number, side: Side, most: Lots): Lots {
  const { takingCostMillionths } = desk.references[market];
  let lots = most;
  if (takingCostMillionths === undefined) return lots;
  for (const { limits } of desk.scopes.of(market, agent)) {
    const { slippageMax } = limits;
    if (slippageMax === undefined) continue;
    while (lots > 1 && takingCostMillionths(side, lots) > slippageMax) lots = Math.floor(lots / 2);
  }
  return lots;
}
