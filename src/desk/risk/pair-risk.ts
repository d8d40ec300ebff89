// What the risk stage knows about a hedged pair: its legs, whether they can trade, and what its hedge may still need.
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { leastSaleLots, saleRulesOf } from "../model/dust.ts";
import { type ByLeg, type HedgeLeg, amountOfLot, nearestLots, netOf, pricesFit, slippedTicks } from "../model/hedge.ts";
import type { Intent } from "../model/intent.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { HedgedPair } from "./hedged-pairs.ts";
import { type RiskDesk, leastLotsAt } from "./risk-desk.ts";
import { powerOfTen } from "../../core/decimal.ts";

export const HALTED = "trading is halted";

/** A hedge that is not ordered yet, and is needed if all of the lead's orders on one side fill. */
export interface OwedHedge extends Pick<Intent, "agent" | "market" | "side"> {
  readonly lots: Lots;
  readonly priceTicks: Ticks;
}

export function legsOf(desk: RiskDesk, pair: HedgedPair): ByLeg<HedgeLeg> {
  return { lead: legOf(desk, pair, "lead"), hedge: legOf(desk, pair, "hedge") };
}

function legOf(desk: RiskDesk, pair: HedgedPair, leg: keyof ByLeg<unknown>): HedgeLeg {
  const market = pair[leg];
  const { instrument, tickLotUnits, notionalUnitsMin } = desk.listing.markets[market].listed;
  const rules = desk.rules[market] ?? { ...saleRulesOf(instrument), notionalUnitsMin };
  // An exchange values an order at its limit.
  const lowestTicks = slippedTicks(Side.sell, lastTouchTicks(desk, market, Side.sell), pair.terms);
  return {
    lots: desk.exposure.held(pair.agent, market),
    lotSize: pair.lotSizes[leg],
    stepLots: rules.stepLots,
    leastToOpen: leastSaleLots({ ...rules, exemptsReduceOnly: false }, lowestTicks * tickLotUnits),
    leastToClose: leastLotsAt(desk, market, lowestTicks),
  };
}

/** The best price for an order on that side, or else the last that was known. 0 if there never was one. */
export function lastTouchTicks({ references, lastPrices }: RiskDesk, market: number, side: Side): Ticks {
  const { bidTicks, askTicks, lastMidHalfTicks = 0 } = references[market];
  return (side === Side.buy ? askTicks : bidTicks) || Math.round(lastMidHalfTicks / 2) || lastPrices[market];
}

/** Why a leg cannot be relied on to follow the other one now. */
export function obstacleAt(desk: RiskDesk, holder: Pick<Intent, "agent" | "market">, nowNs: Nanos): string | undefined {
  const { agent, market } = holder;
  const { venue } = desk.listing.markets[market];
  const health = desk.health[venue];
  const reference = desk.references[market];
  if (!health.isAnswering(nowNs)) return "the exchange cannot be used just now";
  if (health.hasUnknownPast || (!health.isReconciled && !desk.arePositionsKnown[venue]))
    return "its account is being reconciled";
  if (reference.isHalted || desk.rules[market]?.haltedAs !== undefined) return "the market is suspended";
  if (reference.isDegraded || midHalfTicks(reference) === 0) return "it has no current prices";
  const scopes = desk.scopes.of(market, agent);
  const isHalted = scopes.some(({ number }) => desk.trading[number] === "halted" && desk.holdsExits[number]);
  return isHalted ? HALTED : undefined;
}

/** The legs' prices in the reporting asset, if they do not fit together. Such a pair may only shrink. */
export function misfitOf(desk: RiskDesk, { lead, hedge, terms }: HedgedPair): ByLeg<number> | undefined {
  const prices = { lead: reportedMidOf(desk, lead), hedge: reportedMidOf(desk, hedge) };
  return pricesFit(prices, terms) ? undefined : prices;
}

/** 0 or NaN while it is unknown. */
function reportedMidOf({ listing, references, valuation }: RiskDesk, market: number): number {
  const { instrument, quoteAsset, tickLotUnits } = listing.markets[market].listed;
  const units = valuation.unitsOf(quoteAsset, (midHalfTicks(references[market]) / 2) * tickLotUnits);
  const { decimals } = listing.assets.assets[valuation.reportingAsset];
  return units === Infinity ? NaN : units / powerOfTen(decimals) / amountOfLot(instrument);
}

/** An order in one leg that is not the rule's own. */
export interface LegOrder extends Pick<Intent, "market" | "side"> {
  readonly lots: Lots;
  readonly opens: boolean;
}

/** Whether an order must wait, because the other leg could not follow it. */
export function mustAwaitOtherLeg(desk: RiskDesk, pair: HedgedPair, order: LegOrder, nowNs: Nanos): boolean {
  const { agent, lotSizes } = pair;
  const isLead = order.market === pair.lead;
  const other = isLead ? pair.hedge : pair.lead;
  if (order.opens && (pair.isUnwinding || nowNs < pair.entriesFromNs || misfitOf(desk, pair) !== undefined))
    return true;
  if (!pair.isLate && obstacleAt(desk, { agent, market: other }, nowNs) === undefined) return false;
  if (order.opens) return true;

  // Lots that nothing offsets may always leave.
  const legs = legsOf(desk, pair);
  const comingAmount = desk.exposure.working(agent, other, order.side) * (isLead ? lotSizes.hedge : lotSizes.lead);
  const bareAmount = (order.side === Side.sell ? netOf(legs) : 0 - netOf(legs)) - comingAmount;
  return order.lots * (isLead ? lotSizes.lead : lotSizes.hedge) > bareAmount;
}

/** The lots that the hedge must trade, beyond its working orders, if all of the lead's orders on one side fill. */
export function hedgeLotsFor(desk: RiskDesk, pair: HedgedPair, leadSide: Side): Lots {
  const { agent, lead, hedge, lotSizes } = pair;
  const grid = { lotSize: lotSizes.hedge, stepLots: desk.rules[hedge]?.stepLots ?? 1 };
  const wantedLots = nearestLots(desk.exposure.worst(agent, lead, leadSide) * lotSizes.lead, grid);
  return wantedLots && Math.max(0, wantedLots - desk.exposure.worst(agent, hedge, oppositeOf(leadSide)));
}

/**
 * What the hedges may come to hold beyond what they do. Other orders must leave budget and funds for that.
 * @param asking the position whose order is being checked. What is kept for a hedge is that hedge's to use.
 */
export function* owedHedges(desk: RiskDesk, asking?: Pick<Intent, "agent" | "market">): Iterable<OwedHedge> {
  const { exposure } = desk;
  for (const pair of desk.hedges.all) {
    const { agent, lead, hedge: market } = pair;
    if (asking?.agent === agent && asking.market === market) continue;
    const leansLong = exposure.worst(agent, lead, Side.buy) >= exposure.worst(agent, lead, Side.sell);
    const side = leansLong ? Side.sell : Side.buy;
    const finalLots = exposure.worst(agent, market, side) + hedgeLotsFor(desk, pair, oppositeOf(side));
    const lots = finalLots - exposure.worstOfBoth(agent, market);
    const priceTicks = slippedTicks(Side.buy, lastTouchTicks(desk, market, Side.buy), pair.terms);
    if (lots > 0) yield { agent, market, side, lots, priceTicks };
  }
}
