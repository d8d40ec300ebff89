import type { Ticks, Units } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import { HOUSE } from "../model/roster.ts";
import { unitsTiedForLot } from "./given.ts";
import { valueOf } from "./market-value.ts";
import { lotsOf, type Reservation } from "./reservations.ts";
import type { RiskDesk } from "./risk-desk.ts";
import { marginOfLot } from "../model/instrument-terms.ts";

/** What sizes and shares are measured against: the accounts' equity, or the budget's if that is less. */
export function usableEquity({ equity, scopes, budget }: RiskDesk): Units {
  const all = equity.equity(scopes.portfolio.number);
  return budget === undefined ? all : Math.min(all, Math.max(0, budget.units + budget.profit()));
}

/**
 * What is left of the budget if the working orders of each position's worse side are filled. Shorts count like longs.
 * @param adding the side that counts for this one position
 * @returns Infinity without a budget, and -Infinity while something cannot be valued
 */
export function budgetLeft(desk: RiskDesk, adding?: Pick<Intent, "agent" | "market" | "side">): Units {
  const { budget, roster, listing, exposure } = desk;
  if (budget === undefined) return Infinity;
  const working = Map.groupBy(budget.orders, ({ agent, market, side }) => `${agent} ${market} ${side}`);
  let left = budget.units + budget.profit();
  for (const agent of roster.agents.keys())
    for (const { number: market } of listing.markets) {
      if (agent === HOUSE || exposure.worstOfBoth(agent, market) === 0) continue;
      const sides = adding?.agent === agent && adding.market === market ? [adding.side] : [Side.buy, Side.sell];
      left -= Math.max(
        ...sides.map((side) => usedBy(desk, { agent, market, side }, working.get(`${agent} ${market} ${side}`) ?? [])),
      );
    }
  return left;
}

/** The most that a lot of a new order can take from the budget. If it closes first, a dearer working order opens instead. */
export function openingCost(desk: RiskDesk, intent: Intent, priceTicks: Ticks): Units {
  const { agent, market, side } = intent;
  let dearest = priceTicks;
  if (desk.exposure.closable(agent, market, side) > 0)
    for (const order of desk.budget?.orders ?? [])
      if (order.agent === agent && order.market === market && order.side === side && lotsOf(order) > 0)
        dearest = Math.max(dearest, dearestOf(order));
  return lotCost(desk, intent, dearest);
}

/** With its fee. */
function lotCost(desk: RiskDesk, { market, side }: Pick<Intent, "market" | "side">, limitTicks: Ticks): Units {
  // A short is valued at the ask, however little its order asked for.
  const priceTicks =
    side === Side.buy
      ? limitTicks
      : Math.max(limitTicks, desk.references[market].askTicks || desk.lastPrices[market] || Infinity);
  const own = desk.listing.markets[market];
  return desk.valuation.unitsOf(own.listed.quoteAsset, unitsTiedForLot(own, priceTicks));
}

function usedBy(
  desk: RiskDesk,
  position: Pick<Intent, "agent" | "market" | "side">,
  orders: readonly Reservation[],
): Units {
  const { agent, market, side } = position;
  const { bidTicks, askTicks } = desk.references[market];
  const heldLots = desk.exposure.closable(agent, market, side === Side.buy ? Side.sell : Side.buy);
  const exitTicks = (side === Side.buy ? bidTicks : askTicks) || desk.lastPrices[market] || Infinity;
  const { listed, terms } = desk.listing.markets[market];
  const ofLot = marginOfLot(terms?.initial, exitTicks * listed.tickLotUnits);
  let used = valueOf(heldLots, desk.valuation.unitsOf(listed.quoteAsset, ofLot));
  // Some of the lots only close the opposite position. The dearest are taken for those that open one.
  let openingLots = desk.exposure.worst(agent, market, side) - heldLots;
  for (const order of orders.toSorted((a, b) => dearestOf(b) - dearestOf(a))) {
    const lots = Math.max(0, Math.min(openingLots, lotsOf(order)));
    used += valueOf(lots, lotCost(desk, position, dearestOf(order)));
    openingLots -= lots;
  }
  return used;
}

function dearestOf({ terms, instead }: Reservation): Ticks {
  return Math.max(terms.priceTicks, instead?.priceTicks ?? 0);
}
