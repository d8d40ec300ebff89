import type { Lots, Units } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { MarketRules } from "./market-rules.ts";

/** What a venue asks of an order that reduces a position. */
export type SaleRules = Pick<MarketRules, "stepLots" | "lotsMin" | "notionalUnitsMin" | "exemptsReduceOnly">;

/** For a venue that states no rules but its instrument's. */
export function saleRulesOf({ qtyLotsMin, notionalUnitsMin }: Instrument): SaleRules {
  return { stepLots: 1, lotsMin: qtyLotsMin, notionalUnitsMin, exemptsReduceOnly: false };
}

/** The fewest lots that can be sold, given the value of one. A smaller rest that a sale leaves is dust. */
export function leastSaleLots(rules: SaleRules, unitsOfLot: Units): Lots {
  const byValue = rules.exemptsReduceOnly || unitsOfLot <= 0 ? 0 : rules.notionalUnitsMin / unitsOfLot;
  return Math.ceil(Math.max(1, rules.lotsMin, byValue) / rules.stepLots) * rules.stepLots;
}

/** The lots of a partial exit: enough for an order, and all if the rest could not be sold. */
export function partialSaleLots(lots: { readonly wanted: Lots; readonly held: Lots; readonly least: Lots }): Lots {
  const soldLots = Math.max(lots.wanted, lots.least);
  return lots.held - soldLots < lots.least ? lots.held : soldLots;
}
