// Funding is divided in two parts. The venue's payment is for the net position, and falls on those who hold that side.
// The lots that cancel each other never reach the venue, so their holders pay each other. Neither part divides by the
// net position, which would magnify any error where the two sides are nearly equal.
import type { Lots } from "../../core/units.ts";
import { shareOut } from "./share-out.ts";

export function netLotsOf(heldLots: readonly Lots[]): Lots {
  return heldLots.reduce((sum, lots) => sum + lots, 0);
}

/** The positions on the side of their sum, and 0 for the others. */
export function onNetSide(heldLots: readonly Lots[]): Lots[] {
  const netLots = netLotsOf(heldLots);
  return heldLots.map((lots) => (lots * netLots > 0 ? lots : 0));
}

/**
 * What each holder receives for the lots that cancel each other. The amounts add up to 0.
 * @param unitsPerLot what a long lot pays a short one
 */
export function offsetShares(heldLots: readonly Lots[], unitsPerLot: number): bigint[] {
  const longs = heldLots.map((lots) => Math.max(0, lots));
  const shorts = heldLots.map((lots) => Math.max(0, 0 - lots));
  const units = BigInt(Math.round(Math.min(netLotsOf(longs), netLotsOf(shorts)) * unitsPerLot));
  const paid = shareOut(units, longs.map(BigInt));
  return shareOut(units, shorts.map(BigInt)).map((received, holder) => received - paid[holder]);
}
