import { assert } from "../../../core/assert.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import type { Units } from "../../../core/units.ts";
import type { MeterState } from "./market-meter.ts";

export const PART_NAMES = [
  "spread",
  "inventory",
  "rebates",
  "fees",
  "funding",
  "unmeasured",
  "other",
  "unexplained",
] as const;

/** The parts of a maker's profit, which add up to it. Costs are negative. docs/reference/makers.md defines each. */
export type MakerParts = Readonly<Record<(typeof PART_NAMES)[number], number>>;

/** A meter's state, with what it takes to turn that into money. */
export interface MeteredMarket {
  readonly name: string;
  readonly tick: number;
  readonly lot: number;
  /** What a tick of one lot is worth, in the account's smallest units. */
  readonly tickLotUnits: number;
  readonly state: MeterState;
  /** The inventory's last move: from the mid to the price at which the profit values it. */
  readonly valuationUnits: number;
}

/** What the account's own books say, in its smallest units. */
export interface BookedAmounts {
  readonly profit: Units;
  /** Paid, less rebates. */
  readonly netFees: Units;
  readonly funding: Units;
  readonly other: Units;
  /** The most by which the profit may have been rounded. */
  readonly rounding: number;
}

/** Half a unit for each of the six amounts that are rounded here. */
const OWN_ROUNDING = 3;

/** In whole units. Each part is measured by itself: inventory takes the rounding, and any larger gap is shown as unexplained. */
export function makerParts(markets: readonly MeteredMarket[], booked: BookedAmounts): MakerParts {
  const unitsOf = (gainOf: (sums: MeterState["sums"]) => number): Units =>
    whole(sum(markets.map(({ state, tickLotUnits }) => (gainOf(state.sums) * tickLotUnits) / 2)));
  // The books know all fees, but only net of rebates.
  const netFees = whole(booked.netFees);
  const rebates = Math.max(sum(markets.map(({ state }) => state.sums.rebateUnits)), 0 - netFees);
  const measured = {
    spread: unitsOf(({ passiveGain, takingGain }) => passiveGain + takingGain),
    inventory:
      unitsOf(({ inventoryGain }) => inventoryGain) + whole(sum(markets.map(({ valuationUnits }) => valuationUnits))),
    rebates,
    fees: 0 - netFees - rebates,
    funding: whole(booked.funding),
    unmeasured: unitsOf(({ unmeasuredGain }) => unmeasuredGain),
    other: whole(booked.other),
  };
  const gap = whole(booked.profit) - sum(Object.values(measured));
  assert(Number.isInteger(gap), "the profit and its parts are whole units");
  const isRounding = Math.abs(gap) <= OWN_ROUNDING + booked.rounding;
  return isRounding
    ? { ...measured, inventory: measured.inventory + gap, unexplained: 0 }
    : { ...measured, unexplained: gap };
}

/** What valuing lots at a price, and not at the mid, adds to the profit, in ticks times lots. */
export function valuationOf({ sums }: MeterState, lots: number, priceTicks: number): number {
  return lots === 0 ? 0 : lots * (priceTicks - sums.markHalfTicks / 2);
}

export function mapParts(valueOf: (name: keyof MakerParts) => number): MakerParts {
  return Object.fromEntries(PART_NAMES.map((name) => [name, valueOf(name)])) as MakerParts;
}

/** Never -0. */
function whole(units: number): Units {
  return Math.round(units) + 0;
}
