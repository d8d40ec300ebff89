import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { exitTicks } from "../risk/exit-price.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { Scope } from "../model/scope.ts";

/**
 * Intents that close every position of a scope at the market, as far as that is possible now: one order for each agent
 * and market.
 */
export function flattenIntents(scope: Scope, path: OrderPath, nowNs: Nanos): readonly Intent[] {
  const { desk } = path.risk;
  const intents: Intent[] = [];
  for (const agent of desk.roster.agents.keys()) {
    for (const market of desk.listing.markets.keys()) {
      if (!desk.scopes.of(market, agent).includes(scope)) continue;
      const intent = closingIntent(path, agent, market, nowNs);
      if (intent !== undefined) intents.push(intent);
    }
  }
  return intents;
}

/**
 * The intent that closes an agent's position at the market. It goes through the risk stage as a reducing order, so it
 * stays within the price and size limits. Any remainder is left for the next attempt.
 */
export function closingIntent(
  { risk, portfolio }: OrderPath,
  agent: number,
  market: number,
  nowNs: Nanos,
): Intent | undefined {
  const { lots } = portfolio.subAccounts[agent].positions[market];
  const side = lots > 0 ? Side.sell : Side.buy;
  const limitTicks = lots === 0 ? undefined : takingTicks(risk.desk, market, agent, side);
  if (limitTicks === undefined) return undefined;
  const most = Math.min(Math.abs(lots), portfolio.listing.markets[market].listed.instrument.qtyLotsMax);
  return {
    number: risk.nextIntent(agent),
    agent,
    market,
    side,
    qtyLots: affordableLots(risk.desk, market, agent, side, most),
    limitTicks,
    timeInForce: TimeInForce.IOC,
    isExit: true,
    madeNs: nowNs,
    expiresNs: nowNs,
    basis: { sequence: 0, midHalfTicks: midHalfTicks(risk.desk.references[market]) },
  };
}

/** The worst price at which it may be closed, short of the desk's own orders; undefined where it would not trade now. */
function takingTicks(desk: RiskDesk, market: number, agent: number, side: Side): Ticks | undefined {
  const worstTicks = exitTicks(desk, market, agent, side);
  if (worstTicks === undefined) return undefined;
  const { bidTicks, askTicks } = desk.references[market];
  const limitTicks = desk.ownPrices[market].clearOf(side, worstTicks);
  const isTaking = side === Side.buy ? limitTicks >= askTicks : limitTicks <= bidTicks;
  return isTaking ? limitTicks : undefined;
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
