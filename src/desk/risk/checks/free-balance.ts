import type { Lots, Units } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import { midHalfTicks } from "../../model/reference.ts";
import { assetGiven, unitsGivenForLot } from "../given.ts";
import { reducibleLots } from "../reducible.ts";
import { allow } from "../request.ts";
import type { RiskCheck, RiskRequest } from "../request.ts";
import { sellsOwnCoinsOnly } from "../risk-desk.ts";
import type { RiskDesk } from "../risk-desk.ts";

/** The balance, less other orders' reservations, must cover the order. */
export const freeBalance: RiskCheck = {
  reason: "freeBalance",
  lotsAllowed(request, desk) {
    const ofLot = unitsGivenForLot(request);
    const free = freeUnits(request, desk, ofLot);
    const found = request.lots * ofLot;
    return found <= free ? request.lots : allow(request, Math.floor(free / ofLot), { limit: free, found });
  },
};

function freeUnits(request: RiskRequest, desk: RiskDesk, ofLot: Units): Units {
  const { market, side } = request;
  const free = desk.funds.free(market.venue, assetGiven(request)) + request.yieldingUnits;
  const rules = desk.rules[market.number];
  if (rules === undefined) return free;
  const own = reducibleLots(request, desk) * ofLot;
  if (rules.kind === "contract") return Math.max(free, own, marginedLots(request, desk) * ofLot);
  if (side === Side.buy) return free;
  // Credit lets an agent sell the account's other coins, but a spot exchange lends none.
  const there =
    free - desk.funds.credit(market.venue, market.listed.baseAsset) - desk.missingLots[market.number] * ofLot;
  return sellsOwnCoinsOnly(desk, market.number) ? Math.min(there, own) : there;
}

/** The lots, long or short, at which the account's contracts would be worth its equity and credit together. */
function marginedLots({ market, side, priceTicks }: RiskRequest, desk: RiskDesk): Lots {
  const { funds, exposure, listing, references, scopes } = desk;
  const { venue, listed } = market;
  const { row } = scopes.portfolio;
  let room = funds.free(venue, listed.quoteAsset) + funds.reserved(venue, listed.quoteAsset);
  for (const other of listing.markets) {
    const worstLots = exposure.worstOfBoth(row, other.number);
    if (worstLots === 0 || other.venue !== venue || other.listed.quoteAsset !== listed.quoteAsset) continue;
    const ofLot = (midHalfTicks(references[other.number]) * other.listed.tickLotUnits) / 2;
    if (ofLot === 0) return 0;
    room += (exposure.held(row, other.number) - (other === market ? 0 : worstLots)) * ofLot;
  }
  const dearest = Math.max(priceTicks, references[market.number].bidTicks);
  const ofLot = unitsGivenForLot({ market, side: Side.buy, priceTicks: dearest });
  return Math.floor(room / ofLot) - exposure.worst(row, market.number, side);
}
