import { exp, ln } from "../../core/portable-math.ts";
import type { Lots } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import { toLots } from "./quantise.ts";

export interface SupplyCurveShape {
  readonly levels: number;
  readonly sizeLots: Lots;
  /** An inventory of n times `sizeLots` moves its prices by about `leanTicks` times n to the power `leanExponent`. */
  readonly leanTicks: number;
  readonly leanExponent: number;
  /** The lean is a straight line up to about this many times `sizeLots`. */
  readonly linearOrders?: number;
}

/** Each level is this many times as large as the one before, so that few orders make a deep book. */
const LEVEL_GROWTH = 3;

/**
 * The sizes of a dealer's orders, and by how many ticks it lowers their prices for its inventory. Each order is priced
 * for the inventory that its fill would leave, so no round trip through the book pays.
 */
export class SupplyCurve {
  /** For the present inventory. */
  lean = 0;
  /** By level. */
  readonly lots: Lots[] = [];
  readonly bidLeans: number[] = [];
  readonly askLeans: number[] = [];
  readonly #instrument: Instrument;
  #heldLots = Number.NaN;
  #shape: SupplyCurveShape;

  constructor(instrument: Instrument, shape: SupplyCurveShape) {
    this.#instrument = instrument;
    this.#shape = { ...shape };
  }

  /** Does nothing while inventory and shape stay the same: they mostly do between two quotes, and powers are costly. */
  fit(heldLots: Lots, shape: SupplyCurveShape): void {
    if (!isSame(shape, this.#shape)) this.#shape = { ...shape };
    else if (heldLots === this.#heldLots) return;
    this.#heldLots = heldLots;
    this.lean = leanAt(heldLots, shape);
    for (let level = 0, lots = shape.sizeLots, sum = 0; level < shape.levels; level++, lots *= LEVEL_GROWTH) {
      this.lots[level] = toLots(lots, this.#instrument);
      sum += this.lots[level];
      this.bidLeans[level] = leanAt(heldLots + sum, shape);
      this.askLeans[level] = leanAt(heldLots - sum, shape);
    }
  }
}

/** Linear near a flat position, where a root would be infinitely steep (Bucci et al. 2019). */
function leanAt(heldLots: Lots, { sizeLots, leanTicks, leanExponent, linearOrders = 1 }: SupplyCurveShape): number {
  const orders = heldLots / sizeLots;
  return leanTicks * orders * exp(((leanExponent - 1) / 2) * ln(linearOrders * linearOrders + orders * orders));
}

function isSame(a: SupplyCurveShape, b: SupplyCurveShape): boolean {
  return (
    a.levels === b.levels &&
    a.sizeLots === b.sizeLots &&
    a.leanTicks === b.leanTicks &&
    a.leanExponent === b.leanExponent &&
    a.linearOrders === b.linearOrders
  );
}
