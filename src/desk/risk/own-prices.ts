import { assert } from "../../core/assert.ts";
import type { Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";

/** Prices of one side, each once, and how many orders stand there. */
class PriceCounts {
  /** Rising. */
  readonly #prices: Ticks[] = [];
  readonly #orders: number[] = [];

  get lowest(): Ticks {
    return this.#prices.length === 0 ? Infinity : this.#prices[0];
  }

  get highest(): Ticks {
    return this.#prices.length === 0 ? -Infinity : this.#prices[this.#prices.length - 1];
  }

  add(priceTicks: Ticks): void {
    const place = firstNotBelow(this.#prices, priceTicks);
    if (this.#prices[place] === priceTicks) {
      this.#orders[place]++;
      return;
    }
    this.#prices.splice(place, 0, priceTicks);
    this.#orders.splice(place, 0, 1);
  }

  remove(priceTicks: Ticks): void {
    const place = firstNotBelow(this.#prices, priceTicks);
    assert(this.#prices[place] === priceTicks, "only a working order's price is taken away");
    if (--this.#orders[place] > 0) return;
    this.#prices.splice(place, 1);
    this.#orders.splice(place, 1);
  }
}

/**
 * Prices of the desk's own working orders in one market, so that a new order can be kept from meeting them. The cost
 * per order depends on how many prices there are, and not on how many orders.
 */
export class OwnPrices {
  readonly #buys = new PriceCounts();
  readonly #sells = new PriceCounts();

  add(side: Side, priceTicks: Ticks): void {
    (side === Side.buy ? this.#buys : this.#sells).add(priceTicks);
  }

  remove(side: Side, priceTicks: Ticks): void {
    (side === Side.buy ? this.#buys : this.#sells).remove(priceTicks);
  }

  /** The farthest price up to the given one at which an order meets none of ours. */
  clearOf(side: Side, priceTicks: Ticks): Ticks {
    if (side === Side.buy) return Math.min(priceTicks, this.#sells.lowest - 1);
    return Math.max(priceTicks, this.#buys.highest + 1);
  }

  /** Whether an order that may trade up to that price could meet one of ours. */
  wouldMeet(side: Side, priceTicks: Ticks): boolean {
    return side === Side.buy ? this.#sells.lowest <= priceTicks : this.#buys.highest >= priceTicks;
  }
}

function firstNotBelow(rising: readonly Ticks[], priceTicks: Ticks): number {
  let from = 0;
  let to = rising.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (rising[middle] < priceTicks) from = middle + 1;
    else to = middle;
  }
  return from;
}
