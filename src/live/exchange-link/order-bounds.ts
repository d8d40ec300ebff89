import type { Lots, Ticks } from "../../core/units.ts";
import type { InstrumentFilters } from "../../connectors/connector.ts";
import type { Instrument } from "../../model/instrument.ts";
import { finest, stepsOf } from "./exchange-rules.ts";

/** A range that includes both ends. */
interface Range {
  readonly least: bigint;
  readonly most: bigint | undefined;
}

const ONE = finest("1");

/** An exchange's filters in a market's own ticks and lots, so that no order has to be compared with decimal texts. */
export class OrderBounds {
  /** The fewest ticks and lots that lie on the exchange's grids. */
  readonly stepTicks: Ticks;
  readonly stepLots: Lots;
  readonly #ticks: Range;
  readonly #lots: Range;
  /** Of ticks times lots. */
  readonly #notional: Range;
  readonly #exemptsReduceOnly: boolean;

  constructor({ tick, lot }: Pick<Instrument, "tick" | "lot">, filters: InstrumentFilters) {
    const { minPrice, maxPrice, minQty, maxQty, minNotional, maxNotional, multiplier = "1" } = filters;
    this.stepTicks = stepsOf(tick, filters.tick);
    this.stepLots = stepsOf(lot, filters.lot);
    this.#ticks = rangeOf([tick.text], minPrice, maxPrice);
    this.#lots = rangeOf([lot.text], minQty, maxQty);
    this.#notional = rangeOf([tick.text, lot.text, multiplier], minNotional, maxNotional);
    this.#exemptsReduceOnly = filters.exemptsReduceOnly === true;
  }

  /** Whether an order is worth less than the exchange's least. */
  isSmall(priceTicks: Ticks, qtyLots: Lots): boolean {
    return BigInt(priceTicks) * BigInt(qtyLots) < this.#notional.least;
  }

  /** @returns the reason code of the first bound that an order breaks */
  brokenBy(priceTicks: Ticks, qtyLots: Lots, isReduceOnly: boolean): string | undefined {
    if (!isWithin(priceTicks, this.#ticks)) return "invalidPrice";
    if (!isWithin(qtyLots, this.#lots)) return "invalidQty";
    const { least, most } = this.#notional;
    const notional = BigInt(priceTicks) * BigInt(qtyLots);
    if (notional < least && !(isReduceOnly && this.#exemptsReduceOnly)) return "minNotional";
    return most !== undefined && notional > most ? "notionalLimit" : undefined;
  }
}

/** In steps of the product of these factors. A `max` of 0 does not apply. */
function rangeOf(factors: readonly string[], min = "0", max = "0"): Range {
  const step = factors.reduce((product, factor) => product * finest(factor), 1n);
  // Each further factor has brought its own 18 decimals.
  const scale = ONE ** BigInt(factors.length - 1);
  const most = finest(max) === 0n ? undefined : (finest(max) * scale) / step;
  return { least: (finest(min) * scale + step - 1n) / step, most };
}

function isWithin(steps: number, { least, most }: Range): boolean {
  return steps >= least && (most === undefined || steps <= most);
}
