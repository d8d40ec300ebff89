import type { Lots, Units } from "../core/units.ts";
import type { FeeDescription } from "./instrument-description.ts";

/** What an order pays besides a share of its value, in the quote asset. */
export interface FixedFees {
  /** May be a fraction of a unit. */
  readonly lotUnits: number;
  readonly orderUnits: Units;
  /** Of all the order's fees together. */
  readonly orderUnitsMin: Units;
}

/** @param scale the units in 1 of the quote asset */
export function fixedFeesOf(fees: FeeDescription, { lot, scale }: { lot: number; scale: number }): FixedFees {
  const { perShare = 0, perContract = perShare, perOrder = 0, minimum = 0 } = fees;
  return {
    lotUnits: perContract * lot * scale,
    orderUnits: Math.round(perOrder * scale),
    orderUnitsMin: Math.round(minimum * scale),
  };
}

/** One order's fees over its fills. */
export class OrderFee {
  #earnedUnits: Units = 0;
  #paidUnits: Units = 0;

  /** The whole fee of a fill whose fee by value is `rateUnits`. What exceeds `unitsMax` is left for the next fill. */
  charge(fees: FixedFees, { lots, rateUnits }: { lots: Lots; rateUnits: Units }, unitsMax = Infinity): Units {
    this.#earnedUnits += rateUnits + Math.round(lots * fees.lotUnits);
    const total = Math.max(fees.orderUnitsMin || -Infinity, this.#earnedUnits + fees.orderUnits);
    const due = Math.min(unitsMax, total - this.#paidUnits);
    this.#paidUnits += due;
    return due;
  }
}

/** The most that they add to an order of so many lots. */
export function fixedFeesMax({ lotUnits, orderUnits, orderUnitsMin }: FixedFees, lots: Lots): Units {
  return lots && lots * Math.ceil(lotUnits) + Math.max(orderUnits, orderUnitsMin);
}

/** The most that an order pays besides its rate. */
export function fixedFeeOf(fees: FeeDescription | undefined, qty: number): number {
  const { perShare = 0, perContract = 0, perOrder = 0, minimum = 0 } = fees ?? {};
  return Math.max(minimum, perOrder + qty * (perShare + perContract));
}
