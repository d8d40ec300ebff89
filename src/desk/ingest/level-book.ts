import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { snapToWhole } from "../../core/nearly-whole.ts";

const LEVELS_AT_FIRST = 256;
/** Most changes are near the best price, so so many levels are looked at one by one before the search begins. */
const LOOKED_AT_FIRST = 4;
const MILLIONTHS = 1_000_000;

/**
 * The levels of a market as its feed reports them. Each side is two arrays in order of price, best last: most changes
 * are there, and move little.
 */
export class LevelBook {
  readonly #bids = new LevelSide(1);
  readonly #asks = new LevelSide(-1);

  clear(): void {
    this.#bids.size = 0;
    this.#asks.size = 0;
  }

  /** A price holds so much from now on; 0: nothing. */
  set(side: Side, priceTicks: Ticks, lots: Lots): void {
    this.#of(side).set(priceTicks, lots);
  }

  /** Forgets what is behind the best levels of each side. */
  trim(levelsMax: number): void {
    this.#bids.trim(levelsMax);
    this.#asks.trim(levelsMax);
  }

  /** Whether the best bid is above the best ask. Equal prices are locked, not crossed. */
  get isCrossed(): boolean {
    return this.#bids.size > 0 && this.#asks.size > 0 && this.#bids.ticksAt(0) > this.#asks.ticksAt(0);
  }

  levelCount(side: Side): number {
    return this.#of(side).size;
  }

  /** Price of a level, 0 for the best; 0 where there is none. */
  ticksAt(side: Side, place: number): Ticks {
    return this.#of(side).ticksAt(place);
  }

  lotsAt(side: Side, place: number): Lots {
    return this.#of(side).lotsAt(place);
  }

  /** 0 where there is no such level. */
  lotsOf(side: Side, priceTicks: Ticks): Lots {
    return this.#of(side).lotsOf(priceTicks);
  }

  /**
   * The cost of taking this many lots beyond the mid, in millionths of it: Infinity where the book does not hold them.
   * @param side the taker's side
   */
  takingCostMillionths(side: Side, lots: Lots): number {
    const taken = this.#of(side === Side.buy ? Side.sell : Side.buy);
    if (taken.size === 0) return Infinity;
    // In a one-sided book the best price stands in for the mid.
    const mid = this.#of(side).size === 0 ? taken.ticksAt(0) : (this.#bids.ticksAt(0) + this.#asks.ticksAt(0)) / 2;
    let left = lots;
    let paid = 0;
    for (let place = 0; left > 0; place++) {
      if (place === taken.size) return Infinity;
      const here = Math.min(left, taken.lotsAt(place));
      paid += here * Math.abs(taken.ticksAt(place) - mid);
      left -= here;
    }
    return lots === 0 ? 0 : snapToWhole((paid / lots / mid) * MILLIONTHS);
  }

  #of(side: Side): LevelSide {
    return side === Side.buy ? this.#bids : this.#asks;
  }
}

class LevelSide {
  size = 0;
  /** 1 for bids, -1 for asks: the price times this rises towards the best. */
  readonly #sign: 1 | -1;
  #keys = new Int32Array(LEVELS_AT_FIRST);
  #lots = new Float64Array(LEVELS_AT_FIRST);

  constructor(sign: 1 | -1) {
    this.#sign = sign;
  }

  ticksAt(place: number): Ticks {
    return place < this.size ? this.#keys[this.size - 1 - place] * this.#sign : 0;
  }

  lotsAt(place: number): Lots {
    return place < this.size ? this.#lots[this.size - 1 - place] : 0;
  }

  lotsOf(priceTicks: Ticks): Lots {
    const key = priceTicks * this.#sign;
    const at = this.#find(key);
    return at < this.size && this.#keys[at] === key ? this.#lots[at] : 0;
  }

  set(priceTicks: Ticks, lots: Lots): void {
    const key = priceTicks * this.#sign;
    const at = this.#find(key);
    const isThere = at < this.size && this.#keys[at] === key;
    if (lots > 0) {
      if (!isThere) this.#insert(at, key);
      this.#lots[at] = lots;
    } else if (isThere) {
      this.#keys.copyWithin(at, at + 1, this.size);
      this.#lots.copyWithin(at, at + 1, this.size);
      this.size--;
    }
  }

  trim(levelsMax: number): void {
    const more = this.size - levelsMax;
    if (more <= 0) return;
    this.#keys.copyWithin(0, more, this.size);
    this.#lots.copyWithin(0, more, this.size);
    this.size = levelsMax;
  }

  /** A key's index, or its insertion point. */
  #find(key: number): number {
    const keys = this.#keys;
    let high = this.size;
    for (let looked = 0; looked < LOOKED_AT_FIRST; looked++) {
      if (high === 0 || keys[high - 1] < key) return high;
      high--;
    }
    let low = 0;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (keys[middle] < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #insert(at: number, key: number): void {
    if (this.size === this.#keys.length) {
      const [keys, lots] = [this.#keys, this.#lots];
      this.#keys = new Int32Array(keys.length * 2);
      this.#lots = new Float64Array(lots.length * 2);
      this.#keys.set(keys);
      this.#lots.set(lots);
    }
    this.#keys.copyWithin(at + 1, at, this.size);
    this.#lots.copyWithin(at + 1, at, this.size);
    this.#keys[at] = key;
    this.size++;
  }
}
