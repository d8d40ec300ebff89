import type { Units } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import { marginedLots } from "../contract-margin.ts";
import { type Giving, assetGiven, unitsGivenForLot, unitsTiedForLot } from "../given.ts";
import { reducibleLots } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck, RiskRequest } from "../request.ts";
import { sellsOwnCoinsOnly } from "../risk-desk.ts";
import type { RiskDesk } from "../risk-desk.ts";
import { owedHedges } from "../pair-risk.ts";

/** The balance, less other orders' reservations, must cover the order. */
export const freeBalance: RiskCheck = {
  reason: "freeBalance",
  lotsAllowed(request, desk) {
    const ofLot = unitsGivenForLot(request);
    const all = freeUnits(request, desk, ofLot);
    const free = desk.hedges.all.size === 0 ? all : withoutHedges(request, desk, all);
    const found = request.lots * ofLot;
    return found <= free ? request.lots : allow(request, Math.floor(free / ofLot), { limit: free, found });
  },
};

function freeUnits(request: RiskRequest, desk: RiskDesk, ofLot: Units): Units {
  const { market, side } = request;
  const free = desk.funds.free(market.venue, assetGiven(request)) + request.yieldingUnits;
  const rules = desk.rules[market.number];
  if (rules === undefined && (side === Side.buy || !sellsOwnCoinsOnly(desk, market.number))) return free;
  const own = reducibleLots(request, desk) * ofLot;
  // What a short future has brought in is no cash that could pay for another one.
  if (rules?.kind === "contract")
    return Math.max(market.terms?.initial === undefined ? free : 0, own, marginedLots(request, desk) * ofLot);
  if (side === Side.buy) return free;
  // Credit lets an agent sell the account's other coins, but a spot exchange lends none.
  const there =
    free - desk.funds.credit(market.venue, market.listed.baseAsset) - desk.missingLots[market.number] * ofLot;
  return sellsOwnCoinsOnly(desk, market.number) ? Math.min(there, own) : there;
}

/** Takes off what other pairs' hedges may need of the same funds. An exit or a hedge that is due now comes before them. */
function withoutHedges(request: RiskRequest, desk: RiskDesk, free: Units): Units {
  if (request.intent.isExit === true) return free;
  const own = needOf(request, desk);
  let keptUnits = 0;
  for (const owed of owedHedges(desk, request.intent)) {
    const market = desk.listing.markets[owed.market];
    const need = needOf({ ...owed, market }, desk);
    if (market.venue === request.market.venue && need.asset === own.asset) keptUnits += owed.lots * need.ofLot;
  }
  if (keptUnits === 0) return free;
  const ofLot = unitsGivenForLot(request);
  const closingUnits = Math.min(free, reducibleLots(request, desk) * ofLot);
  return Math.max(closingUnits, free - Math.ceil(keptUnits / own.ofLot) * ofLot);
}

/** What one more lot takes. A contract takes margin on either side. */
function needOf(order: Giving, { rules }: RiskDesk): { readonly asset: number; readonly ofLot: Units } {
  const { market, priceTicks } = order;
  if (rules[market.number]?.kind !== "contract") return { asset: assetGiven(order), ofLot: unitsGivenForLot(order) };
  return { asset: market.listed.quoteAsset, ofLot: unitsTiedForLot(market, priceTicks) };
}
