import { assert } from "../../core/assert.ts";
import type { Lots, Units } from "../../core/units.ts";
import { sharesOfMerged } from "./contingent-order.ts";
import type { VenueFee, VenueFill } from "./venue-fill.ts";

/**
 * Splits a fill into a part of so many lots and the rest. Each fee is shared in proportion to the lots, in whole units:
 * the part's share is rounded towards 0, and the rest has the remainder.
 */
export function splitFill(fill: VenueFill, lots: Lots): { readonly part: VenueFill; readonly rest: VenueFill } {
  assert(lots > 0 && lots <= fill.qtyLots, "a part has some of its fill's lots");
  const shareOf = (units: Units): Units => Number((BigInt(units) * BigInt(lots)) / BigInt(fill.qtyLots));
  const part = { ...withFees(fill, shareOf), qtyLots: lots };
  const rest = { ...withFees(fill, (units) => units - shareOf(units)), qtyLots: fill.qtyLots - lots };
  return { part, rest };
}

/** Splits the fill of a merged stop, given what each of its exits has left. @returns the parts, by the exits' places */
export function splitMergedFill(fill: VenueFill, leftLots: readonly Lots[]): Map<number, VenueFill> {
  const parts = new Map<number, VenueFill>();
  let unshared = fill;
  for (const [place, lots] of sharesOfMerged(fill.qtyLots, leftLots).entries()) {
    if (lots === 0) continue;
    const { part, rest } = splitFill(unshared, lots);
    parts.set(place, part);
    unshared = rest;
  }
  return parts;
}

function withFees(fill: VenueFill, change: (units: Units) => Units): VenueFill {
  const changed = <Fee extends VenueFee>(fee: Fee): Fee => ({
    ...fee,
    feeUnits: change(fee.feeUnits),
    ...(fee.feeQuoteUnits !== undefined && { feeQuoteUnits: change(fee.feeQuoteUnits) }),
  });
  return { ...changed(fill), ...(fill.otherFees && { otherFees: fill.otherFees.map(changed) }) };
}
