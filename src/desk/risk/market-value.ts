import type { Lots, Units } from "../../core/units.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { Scope } from "../model/scope.ts";
import { roundDown } from "../../core/nearly-whole.ts";

/**
 * One lot's exposure: its value at the mid in the reporting asset. Infinity without a price, so that it passes no
 * limit.
 */
export function lotValue({ listing, references, valuation, lastPrices }: RiskDesk, market: number): Units {
  const { listed } = listing.markets[market];
  const mid = midHalfTicks(references[market]) || 2 * lastPrices[market];
  return mid === 0 ? Infinity : valuation.unitsOf(listed.quoteAsset, (mid * listed.tickLotUnits) / 2);
}

/** The value of lots; 0 lots are worth 0 whatever one is. */
export function valueOf(lots: number, unitsOfLot: Units): Units {
  return lots === 0 ? 0 : lots * unitsOfLot;
}

/** How many lots fit in an amount; 0 if a lot's value is unknown. */
export function lotsWithin(units: Units, unitsOfLot: Units): Lots {
  return unitsOfLot === Infinity ? 0 : roundDown(units / unitsOfLot);
}

/** A scope's worst-case gross exposure in all its markets but one. */
export function grossElsewhere(desk: RiskDesk, scope: Scope, market: number): Units {
  let gross = 0;
  for (const other of scope.markets) {
    if (other !== market) gross += valueOf(desk.exposure.worstOfBoth(scope.row, other), lotValue(desk, other));
  }
  return gross;
}
