import type { Lots, Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { Portfolio } from "./portfolio.ts";
import { fillKey } from "./portfolio.ts";
import { HOUSE } from "../model/roster.ts";

/**
 * Each sub-account's position in a market at a time after the last settled snapshot. The venue's timestamps decide
 * which fills came later; a fill that it does not show yet counts as later.
 * @param shown fills that the venue has just shown, which are booked by now
 */
export function heldAt(
  { subAccounts, unconfirmed, orders, listing }: Portfolio,
  { market, atNs }: { readonly market: number; readonly atNs: Nanos },
  shown: readonly VenueFill[],
): readonly Lots[] {
  const { venue } = listing.markets[market];
  const timesNs = new Map(shown.map((fill) => [fillKey(fill), fill.venueTimeNs]));
  const held = subAccounts.map(({ positions }) => positions[market].lots);
  for (const [key, fill] of unconfirmed[venue]) {
    if (fill.market !== market || (timesNs.get(key) ?? fill.venueTimeNs) <= atNs) continue;
    const owner = orders[venue].find(fill.clientOrderId)?.expected?.subAccount ?? HOUSE;
    held[owner] -= fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
  }
  return held;
}
