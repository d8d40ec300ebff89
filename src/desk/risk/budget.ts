import type { Ticks, Units } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import { HOUSE } from "../model/roster.ts";
import type { Scope } from "../model/scope.ts";
import { unitsTiedForLot } from "./given.ts";
import { valueOf } from "./market-value.ts";
import { lotsOf, type Reservation } from "./reservations.ts";
import type { Budget, RiskDesk } from "./risk-desk.ts";
import { marginOfLot } from "../model/instrument-terms.ts";
import { owedHedges } from "./pair-risk.ts";

type Adding = Pick<Intent, "agent" | "market" | "side">;

/** An agent at a venue. */
export interface Place {
  readonly agent: number;
  readonly venue: number;
}

/** The budget of an agent's strategy, if that has its own. */
export function ownBudgetOf({ strategyBudgets, roster }: RiskDesk, agent: number): Budget | undefined {
  return agent === HOUSE ? undefined : strategyBudgets[roster.strategyOf[agent]];
}

/** The budget of an agent's or a strategy's scope, if the strategy has its own. */
export function ownBudgetIn(desk: RiskDesk, { kind, row }: Scope): Budget | undefined {
  if (kind === "strategy") return desk.strategyBudgets[row - desk.roster.agents.length];
  return kind === "agent" ? ownBudgetOf(desk, row) : undefined;
}

/** What sizes and shares are measured against: the least of the accounts' equity, the desk's budget and the strategy's own. */
export function usableEquity({ equity, scopes, budget }: RiskDesk, own?: Budget): Units {
  return Math.min(equity.equity(scopes.portfolio.number), worthOf(budget), worthOf(own));
}

function worthOf(budget: Budget | undefined): Units {
  return budget === undefined ? Infinity : Math.max(0, budget.units + budget.profit());
}

/**
 * What is left of the desk's budget if the working orders of each position's worse side are filled. Shorts count like longs.
 * @param venue for its part of a divided budget
 * @returns Infinity without a budget, and -Infinity while something cannot be valued
 */
export function budgetLeft(desk: RiskDesk, venue?: number): Units {
  return desk.budget === undefined ? Infinity : leftOf(desk.budget, usedByStrategies(desk, undefined, venue), venue);
}

/**
 * What an agent's orders may still add, with its leverage. A strategy without a budget of its own gets none of the others' idle cash.
 * @param adding the side that counts for this one position. Of a divided budget, only the part at its venue counts.
 */
export function buyingPowerOf(desk: RiskDesk, agent: number, adding?: Adding): Units {
  const { markets, venues } = desk.listing;
  if (adding !== undefined) return buyingPowerAt(desk, { agent, venue: markets[adding.market].venue }, adding);
  if (!isDivided(desk)) return buyingPowerAt(desk, { agent, venue: 0 });
  return venues.reduce((sum, _, venue) => sum + Math.max(0, buyingPowerAt(desk, { agent, venue })), 0);
}

/** The same for orders at one venue. */
export function buyingPowerAt(desk: RiskDesk, place: Place, adding?: Adding): Units {
  const { budget, strategyBudgets, roster } = desk;
  if (desk.budgetedOrders === undefined) return Infinity;
  const venue = isDivided(desk) ? place.venue : undefined;
  const used = usedByStrategies(desk, adding, venue);
  const leftToDesk = budget === undefined ? Infinity : leftOf(budget, used, venue);
  const leftToStrategies = strategyBudgets.map((own, strategy) => own && leftOf(own, [used[strategy]], venue));
  const leftToOwn = leftToStrategies[roster.strategyOf[place.agent]];
  if (leftToOwn !== undefined) return Math.floor(leverageAt(desk, place) * Math.min(leftToDesk, leftToOwn));
  return leftToStrategies.reduce((left: Units, idle = 0) => left - Math.max(0, idle), leftToDesk);
}

/** Whether each venue has its own part of the budgets. */
export function isDivided({ budget }: RiskDesk): boolean {
  return budget?.shares !== undefined;
}

/** A venue's part of a divided budget, with the profit made there. Without a venue it is the whole. */
export function worthAt(budget: Budget, venue?: number): Units {
  if (venue === undefined || budget.shares === undefined) return budget.units + budget.profit();
  return Math.round(budget.units * budget.shares[venue]) + budget.profitAt(venue);
}

/** A divided budget never borrows at a spot exchange. */
export function leverageAt(desk: RiskDesk, { agent, venue }: Place): number {
  const { leverages, listing, rules } = desk;
  if (leverages[agent] === 1 || !isDivided(desk)) return leverages[agent];
  const isSpot = listing.markets.some((market) => market.venue === venue && rules[market.number]?.kind === "spot");
  return isSpot ? 1 : leverages[agent];
}

/** By strategy, in whole units: its profit, what its positions take of its budget, and what its orders leave free of the rest. */
export function cashOfStrategies(desk: RiskDesk): Record<"profitUnits" | "investedUnits" | "freeUnits", Units>[] {
  const { roster, listing, strategyBudgets } = desk;
  const used = usedByStrategies(desk);
  const usedByVenue = isDivided(desk) ? listing.venues.map((_, venue) => usedByStrategies(desk, undefined, venue)) : [];
  const invested = roster.strategies.map(() => 0);
  for (const position of usedByPositions(desk)) {
    const { agent, market } = position;
    invested[roster.strategyOf[agent]] += usedByPosition(desk, agent, market) / leverageAt(desk, position);
  }
  return strategyBudgets.map((budget, strategy) => {
    const profitUnits = Math.floor(budget?.profit() ?? 0);
    let freeUnits = (budget?.units ?? 0) + profitUnits - Math.ceil(used[strategy]);
    // What it gives away leaves each venue by its share, so the tightest venue decides.
    for (const [venue, usedThere] of usedByVenue.entries()) {
      const share = budget?.shares?.[venue] ?? 0;
      if (budget === undefined || share === 0) continue;
      freeUnits = Math.min(freeUnits, Math.floor(leftOf(budget, [usedThere[strategy]], venue) / share));
    }
    return { profitUnits, investedUnits: Math.ceil(invested[strategy]), freeUnits };
  });
}

/** What the positions of an agent's strategy take at one venue, without leverage. */
export function investedAt(desk: RiskDesk, place: Place): Units {
  const { strategyOf } = desk.roster;
  let invested = 0;
  for (const { agent, market, venue } of usedByPositions(desk))
    if (venue === place.venue && strategyOf[agent] === strategyOf[place.agent])
      invested += usedByPosition(desk, agent, market);
  return invested;
}

function usedByPosition(desk: RiskDesk, agent: number, market: number): Units {
  const side = desk.exposure.held(agent, market) < 0 ? Side.sell : Side.buy;
  return usedBy(desk, { agent, market, side }, []);
}

function leftOf(budget: Budget, used: readonly Units[], venue?: number): Units {
  return used.reduce((left, units) => left - units, worthAt(budget, venue));
}

/** What the working orders of these positions would add to them on their worse side, without leverage. */
export function tiedByOrders(desk: RiskDesk, isCounted: (agent: number, market: number) => boolean): Units {
  let tied = 0;
  for (const { agent, market, units } of usedByPositions(desk)) {
    if (!isCounted(agent, market)) continue;
    const ofPosition = usedByPosition(desk, agent, market);
    if (units > ofPosition) tied += units - ofPosition;
  }
  return tied;
}

/** By strategy: what its positions, its working orders and their hedges take of the budgets. @param venue all if left out */
function usedByStrategies(desk: RiskDesk, adding?: Adding, venue?: number): Units[] {
  const { roster } = desk;
  const used = roster.strategies.map(() => 0);
  for (const position of usedByPositions(desk, adding))
    if (venue === undefined || position.venue === venue)
      used[roster.strategyOf[position.agent]] += position.units / leverageAt(desk, position);
  for (const owed of owedHedges(desk, adding)) {
    const place = { agent: owed.agent, venue: desk.listing.markets[owed.market].venue };
    if (venue === undefined || place.venue === venue)
      used[roster.strategyOf[owed.agent]] +=
        (owed.lots * lotCost(desk, { ...owed, side: Side.buy }, owed.priceTicks)) / leverageAt(desk, place);
  }
  return used;
}

function* usedByPositions(desk: RiskDesk, adding?: Adding): Iterable<Place & { market: number; units: Units }> {
  const { budgetedOrders = [], roster, listing, exposure } = desk;
  const working = Map.groupBy(budgetedOrders, ({ agent, market, side }) => `${agent} ${market} ${side}`);
  for (const agent of roster.agents.keys())
    for (const { number: market, venue } of listing.markets) {
      if (agent === HOUSE || exposure.worstOfBoth(agent, market) === 0) continue;
      const sides = adding?.agent === agent && adding.market === market ? [adding.side] : [Side.buy, Side.sell];
      const ofSides = sides.map((side) =>
        usedBy(desk, { agent, market, side }, working.get(`${agent} ${market} ${side}`) ?? []),
      );
      yield { agent, venue, market, units: Math.max(...ofSides) };
    }
}

/** The most that a lot of a new order can take from the budget. If it closes first, a dearer working order opens instead. */
export function openingCost(desk: RiskDesk, intent: Intent, priceTicks: Ticks): Units {
  const { agent, market, side } = intent;
  let dearest = priceTicks;
  if (desk.exposure.closable(agent, market, side) > 0)
    for (const order of desk.budgetedOrders ?? [])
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

function usedBy(desk: RiskDesk, position: Adding, orders: readonly Reservation[]): Units {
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
