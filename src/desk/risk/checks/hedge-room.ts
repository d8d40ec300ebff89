import type { Lots } from "../../../core/units.ts";
import { Side, oppositeOf } from "../../../model/side.ts";
import { mostThatFit, slippedTicks } from "../../model/hedge.ts";
import { assetGiven, unitsGivenForLot } from "../given.ts";
import type { HedgedPair } from "../hedged-pairs.ts";
import { hedgeLotsFor, lastTouchTicks } from "../pair-risk.ts";
import { reducibleLots } from "../reducible.ts";
import { type RiskCheck, type RiskRequest, allow } from "../request.ts";
import { Reservations } from "../reservations.ts";
import type { RiskDesk } from "../risk-desk.ts";
import { budget } from "./budget.ts";
import { concentration } from "./concentration.ts";
import { dailyLoss } from "./daily-loss.ts";
import { drawdown } from "./drawdown.ts";
import { flattening } from "./flattening.ts";
import { freeBalance } from "./free-balance.ts";
import { grossExposure } from "./gross-exposure.ts";
import { outsideWindow } from "./outside-window.ts";
import { positionCount } from "./position-count.ts";
import { position } from "./position.ts";
import { reducingOnly } from "./reducing-only.ts";
import { restricted } from "./restricted.ts";
import { tradingHalted } from "./trading-halted.ts";

/** The limits on positions, which no hedge passes. */
export const POSITION_CHECKS: readonly RiskCheck[] = [position, grossExposure, concentration, positionCount];

/** What the hedge must pass as an ordinary order. Otherwise a lead could carry it past a kill or a loss limit of the hedge's own venue. */
const OF_THE_HEDGE: readonly RiskCheck[] = [
  tradingHalted,
  restricted,
  outsideWindow,
  reducingOnly,
  flattening,
  ...POSITION_CHECKS,
  dailyLoss,
  drawdown,
  freeBalance,
  budget,
];

/** Cuts an order in a pair's lead until its hedge fits beside it, so that the hedge is never cut. */
export const hedgeRoom: RiskCheck = {
  reason: "hedgeRoom",
  sparesExits: true,
  lotsAllowed(request, desk) {
    const pair = desk.hedges.of(request.intent.agent, request.intent.market);
    return pair?.lead === request.intent.market ? lotsWithHedge(request, desk, pair) : request.lots;
  },
};

function lotsWithHedge(request: RiskRequest, desk: RiskDesk, pair: HedgedPair): Lots {
  const { market, side, priceTicks } = request;
  const order = { agent: pair.agent, venue: market.venue, market: market.number, side, asset: assetGiven(request) };
  const supposed = new Reservations(desk);
  const limit = mostThatFit(reducibleLots(request, desk), request.lots, (leavesLots) => {
    const terms = { priceTicks, unitsOfLot: unitsGivenForLot(request), leavesLots };
    supposed.add(0, { ...order, terms, instead: undefined });
    const hedge = hedgeRequestOf(request, desk, pair);
    const fits = OF_THE_HEDGE.every((check) => check.lotsAllowed(hedge, desk) === hedge.lots);
    supposed.close(0);
    return fits;
  });
  return limit === request.lots ? limit : allow(request, limit, { limit, found: request.lots });
}

function hedgeRequestOf(lead: RiskRequest, desk: RiskDesk, pair: HedgedPair): RiskRequest {
  const market = desk.listing.markets[pair.hedge];
  const side = oppositeOf(lead.side);
  // Where no hedge is possible at all, not even a crumb of the lead is wanted.
  const leastLots = desk.exposure.worst(pair.agent, pair.hedge, side) > 0 ? 0 : 1;
  const lots = Math.max(leastLots, hedgeLotsFor(desk, pair, lead.side));
  // An offer above the market fills only after a rise, which makes the hedge dearer too.
  const leadTicks = lastTouchTicks(desk, pair.lead, Side.buy) || lead.priceTicks;
  const rise = lead.side === Side.sell ? Math.max(1, lead.priceTicks / leadTicks) : 1;
  const priceTicks = slippedTicks(Side.buy, Math.ceil(rise * lastTouchTicks(desk, pair.hedge, Side.buy)), pair.terms);
  return {
    ...lead,
    intent: { ...lead.intent, market: pair.hedge, side, qtyLots: lots, limitTicks: priceTicks },
    market,
    side,
    lots,
    priceTicks,
    scopes: desk.scopes.of(pair.hedge, pair.agent),
    reference: desk.references[pair.hedge],
    unitsOfLot: desk.valuation.unitsOfLot(market, priceTicks),
    finding: { ...lead.finding },
  };
}
