import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";

/** The numbers of a level. The rank is the price of a bid, and the negative price of an ask. */
const RANK = 0;
const LOTS = 1;
const ORDERS = 2;
const NUMBERS = 3;

/** The sums of a recorded book's levels. */
export class LevelBook {
  /** While it is hidden, it has no best price, so that nothing can trade in it. */
  isHidden = false;
  readonly #sides = [new BookSide(1), new BookSide(-1)];

  /** 0 if there is none. */
  bestPriceTicks(side: Side): Ticks {
    return this.isHidden ? 0 : this.#sides[side].bestTicks;
  }

  /** The next worse price; 0 if there is none. */
  nextPriceTicks(side: Side, priceTicks: Ticks): Ticks {
    return this.#sides[side].nextTicks(priceTicks);
  }

  levelLots(side: Side, priceTicks: Ticks): Lots {
    return this.#sides[side].numberAt(priceTicks, LOTS);
  }

  levelOrders(side: Side, priceTicks: Ticks): number {
    return this.#sides[side].numberAt(priceTicks, ORDERS);
  }

  set(side: Side, priceTicks: Ticks, lots: Lots, orders: number): void {
    this.#sides[side].set(priceTicks, lots, orders);
  }

  clear(): void {
    this.#sides[Side.buy] = new BookSide(1);
    this.#sides[Side.sell] = new BookSide(-1);
  }
}

/** Sorted with the best level last, where most changes are and move the least. */
class BookSide {
  bestTicks: Ticks = 0;
  readonly #sign: number;
  #levels = new Float64Array(64 * NUMBERS);
  #count = 0;

  constructor(sign: number) {
    this.#sign = sign;
  }

  nextTicks(priceTicks: Ticks): Ticks {
    return this.#priceAt(this.#countWorse(priceTicks) - 1);
  }

  numberAt(priceTicks: Ticks, number: number): number {
    const place = this.#countWorse(priceTicks);
    return place < this.#count && this.#priceAt(place) === priceTicks ? this.#levels[place * NUMBERS + number] : 0;
  }

  set(priceTicks: Ticks, lots: Lots, orders: number): void {
    const place = this.#countWorse(priceTicks);
    const at = place * NUMBERS;
    const isKnown = place < this.#count && this.#priceAt(place) === priceTicks;
    if (lots > 0) {
      if (!isKnown) this.#makeRoom(at);
      this.#levels[at + RANK] = this.#sign * priceTicks;
      this.#levels[at + LOTS] = lots;
      this.#levels[at + ORDERS] = orders;
    } else if (isKnown) this.#levels.copyWithin(at, at + NUMBERS, this.#count-- * NUMBERS);
    this.bestTicks = this.#priceAt(this.#count - 1);
  }

  #makeRoom(at: number): void {
    const end = this.#count++ * NUMBERS;
    if (end === this.#levels.length) {
      const larger = new Float64Array(2 * end);
      larger.set(this.#levels);
      this.#levels = larger;
    }
    this.#levels.copyWithin(at + NUMBERS, at, end);
  }

  #priceAt(place: number): Ticks {
    return place < 0 ? 0 : Math.abs(this.#levels[place * NUMBERS + RANK]);
  }

  #countWorse(priceTicks: Ticks): number {
    const rank = this.#sign * priceTicks;
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#levels[middle * NUMBERS + RANK] < rank) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
