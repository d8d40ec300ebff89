import type { Lots } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Mismatch } from "../model/reconciliation.ts";
import type { VenueAccount } from "../model/venue-account.ts";
import { Balances } from "./balances.ts";
import type { Portfolio } from "./portfolio.ts";

export type Difference = Extract<Mismatch, { kind: "positionDiffers" | "balanceDiffers" }>;

/**
 * How the positions and balances of an account that is never still differ from the books. The snapshot may include the
 * first few of the fills that it does not list. `venues` is what it would show with all of them.
 */
export function accountDifferences(portfolio: Portfolio, account: VenueAccount): readonly Difference[] {
  const unlisted = [...portfolio.unconfirmed[account.venue].values()].toSorted((a, b) => b.venueTimeNs - a.venueTimeNs);
  const later = { balances: new Balances(), lots: portfolio.positions.map(() => 0) };
  let found = compare(portfolio, account, later);
  let likeliest = found;
  for (const fill of unlisted) {
    if (found.every(isRounding)) break;
    const lots = fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
    later.lots[fill.market] += lots;
    later.balances.trade(portfolio.listing.markets[fill.market].listed, lots, fill.priceTicks);
    for (const { feeAsset, feeUnits, isFeePaidElsewhere } of [fill, ...(fill.otherFees ?? [])])
      if (isFeePaidElsewhere !== true) later.balances.add(feeAsset, -BigInt(feeUnits));
    found = compare(portfolio, account, later);
    if (countOf(found) < countOf(likeliest)) likeliest = found;
  }
  return likeliest;
}

export function isRounding(difference: Difference): boolean {
  return "isRounding" in difference;
}

/** What the exchange shows more than the books. */
export function surplusOf({ ours, venues }: Difference): bigint {
  return BigInt(venues) - BigInt(ours);
}

/** Whether two amounts of an asset are equal at the exchange's precision. */
export function isAlike({ balances }: VenueAccount, asset: number, one: bigint, other: bigint): boolean {
  const { roundingUnits = 0n } = balances?.find((balance) => balance.asset === asset) ?? {};
  return one - other <= roundingUnits && other - one <= roundingUnits;
}

function countOf(found: readonly Difference[]): number {
  return found.filter((each) => !isRounding(each)).length;
}

function compare(
  portfolio: Portfolio,
  account: VenueAccount,
  later: { readonly balances: Balances; readonly lots: readonly Lots[] },
): Difference[] {
  const found: Difference[] = [];
  for (const { market, lots, markTicks } of account.positions) {
    const [ours, venues] = [portfolio.positions[market].lots, lots + later.lots[market]];
    if (ours !== venues) found.push({ kind: "positionDiffers", market, ours, venues, markTicks });
  }
  for (const { asset, units } of account.balances ?? []) {
    const [ours, venues] = [portfolio.balances[account.venue].of(asset), units + later.balances.of(asset)];
    if (ours === venues) continue;
    found.push({
      kind: "balanceDiffers",
      asset,
      ours,
      venues,
      ...(isAlike(account, asset, ours, venues) && { isRounding: true }),
    });
  }
  return found;
}
