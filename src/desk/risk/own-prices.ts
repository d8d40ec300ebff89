import { firstFrom } from "../../core/first-from.ts";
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
    const place = firstFrom(this.#prices, priceTicks);
    if (this.#prices[place] === priceTicks) {
      this.#orders[place]++;
      return;
    }
    insertAt(this.#prices, place, priceTicks);
    insertAt(this.#orders, place, 1);
  }

  remove(priceTicks: Ticks): void {
    const place = firstFrom(this.#prices, priceTicks);
    assert(this.#prices[place] === priceTicks, "only a working order's price is taken away");
    if (--this.#orders[place] > 0) return;
    removeAt(this.#prices, place);
    removeAt(this.#orders, place);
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

  /** 0 without orders. */
  get highest(): Ticks {
    return Math.max(0, this.#buys.highest, this.#sells.highest);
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

/** This and `removeAt` spare a short list the array that `splice` returns. */
function insertAt(list: number[], place: number, value: number): void {
  if (place === list.length) list.push(value);
  else list.splice(place, 0, value);
}

function removeAt(list: number[], place: number): void {
  if (place === list.length - 1) list.pop();
  else list.splice(place, 1);
}
