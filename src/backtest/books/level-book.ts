import { INT32_MAX, type Lots, type Ticks } from "../../core/units.ts";
import { BookMemory, LADDER_HEADS, LevelWord } from "../../market/book/book-memory.ts";
import { NO_KEY, PriceLadder } from "../../market/book/price-ladder.ts";
import { Side } from "../../model/side.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const NONE = NO_KEY;
const KEY_TOP = INT32_MAX;
const ORDERS = LevelWord.orders;
const SELL = Side.sell;

/** The sums of a recorded book's levels. A level has no queue, so its lots are a float64 over the two words for that. */
export class LevelBook {
  /** While it is hidden, it has no best price, so that nothing can trade in it. */
  isHidden = false;
  readonly #memory = new BookMemory();
  readonly #ladders = [LADDER_HEADS.bids, LADDER_HEADS.asks].map((head) => new PriceLadder(this.#memory, head));

  /** 0 if there is none. */
  bestPriceTicks(side: Side): Ticks {
    return this.isHidden ? 0 : priceOf(side, this.#ladders[side].bestKey);
  }

  /** The next worse price; 0 if there is none. */
  nextPriceTicks(side: Side, priceTicks: Ticks): Ticks {
    return priceOf(side, this.#ladders[side].nextKey(flipped(side, priceTicks)));
  }

  levelLots(side: Side, priceTicks: Ticks): Lots {
    return this.#memory.doubles[this.#find(side, priceTicks) >> 1];
  }

  levelOrders(side: Side, priceTicks: Ticks): number {
    return this.#memory.words[this.#find(side, priceTicks) | ORDERS];
  }

  set(side: Side, priceTicks: Ticks, lots: Lots, orders: number): void {
    const ladder = this.#ladders[side];
    const key = flipped(side, priceTicks);
    const level = ladder.reach(key);
    this.#memory.doubles[level >> 1] = lots;
    this.#memory.words[level | ORDERS] = orders;
    if (lots === 0) ladder.close(key, level);
  }

  clear(): void {
    for (const ladder of this.#ladders) while (ladder.bestKey !== NONE) ladder.close(ladder.bestKey, ladder.bestLevel);
  }

  /** Level 0 reads as an empty one. An order's price may lie beyond those of any recording. */
  #find(side: Side, priceTicks: Ticks): number {
    return priceTicks > 0 && priceTicks < KEY_TOP ? this.#ladders[side].find(flipped(side, priceTicks)) : 0;
  }
}

/** Converts between a price and its key in the ladder: better prices have lower keys. The processor could not predict a branch here. */
function flipped(side: Side, number: number): number {
  return number ^ ((side - SELL) & KEY_TOP);
}

function priceOf(side: Side, key: number): Ticks {
  return key === NONE ? 0 : flipped(side, key);
}
