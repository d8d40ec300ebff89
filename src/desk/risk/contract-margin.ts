import type { Lots, Units } from "../../core/units.ts";
import { marginOfLot } from "../model/instrument-terms.ts";
import type { DeskMarket } from "../model/listing.ts";
import { midHalfTicks } from "../model/reference.ts";
import { unitsTiedForLot } from "./given.ts";
import type { RiskRequest } from "./request.ts";
import type { RiskDesk } from "./risk-desk.ts";

/** The lots, long or short, at which an account's contracts would tie up its equity and credit together. */
export function marginedLots({ market, side, priceTicks }: RiskRequest, desk: RiskDesk): Lots {
  const { exposure, listing, references, scopes } = desk;
  const { row } = scopes.portfolio;
  let room = accountEquity(desk, market);
  if (room === undefined) return 0;
  for (const other of listing.markets)
    if (other !== market && sharesAccount(other, market))
      room -= exposure.worstOfBoth(row, other.number) * marginOfLot(other.terms?.initial, lotValue(desk, other));
  const ofLot = unitsTiedForLot(market, Math.max(priceTicks, references[market.number].bidTicks));
  return Math.floor(room / ofLot) - exposure.worst(row, market.number, side);
}

/** What a market's account is worth in its quote asset, with its credit. Undefined while a contract has no price. */
export function accountEquity(desk: RiskDesk, market: DeskMarket): Units | undefined {
  const { funds, exposure, listing, scopes } = desk;
  const { venue, listed } = market;
  const { row } = scopes.portfolio;
  let equity = funds.free(venue, listed.quoteAsset) + funds.reserved(venue, listed.quoteAsset);
  for (const other of listing.markets) {
    if (!sharesAccount(other, market) || exposure.worstOfBoth(row, other.number) === 0) continue;
    const ofLot = lotValue(desk, other);
    if (ofLot === 0) return undefined;
    equity += exposure.held(row, other.number) * ofLot;
  }
  return equity;
}

function sharesAccount(one: DeskMarket, other: DeskMarket): boolean {
  return one.venue === other.venue && one.listed.quoteAsset === other.listed.quoteAsset;
}

function lotValue({ references, lastPrices }: RiskDesk, { number, listed }: DeskMarket): Units {
  const mid = midHalfTicks(references[number]) || 2 * lastPrices[number];
  return (mid * listed.tickLotUnits) / 2;
}
