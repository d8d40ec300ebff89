import type { Lots, Ticks } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { BookTape, LevelEvent, TapeListener } from "./book-tape.ts";

/** The words of an event. The level's lots are a float64 over the last two, since they may exceed 2^31. */
export const EventWord = {
  kind: 0,
  /** The side, plus `REVEALED`. */
  flags: 1,
  /** A level's number, or a trade's price. */
  place: 2,
  changeLots: 3,
  orderId: 4,
  levelOrders: 5,
  levelLots: 6,
} as const;
export const EVENT_WORDS = 8;
export const REVEALED = 2;
export const PAGE_EVENTS = 4_096;
/** The kind of an event that is no delta. */
export const TRADE = -1;

interface Page {
  readonly words: Int32Array;
  readonly doubles: Float64Array;
}

/**
 * What a tape has told its listener, kept for the other runs over the same recording. A recorded book does not depend on
 * the trader, and matching its orders is most of a run's time. The log grows as far as a run asks for it.
 */
export class TapeLog implements TapeListener {
  readonly pages: Page[] = [];
  /** By frame: the event and the row that follow it. */
  readonly eventEnds: number[] = [];
  readonly rowEnds: number[] = [];
  /** By level. Each price of a side has a number from its first event on. */
  readonly prices: Ticks[] = [];
  /** By side: the levels in order of price, and by their price. */
  readonly sortedLevels: readonly number[][] = [[], []];
  readonly levelsByPrice: readonly Map<Ticks, number>[] = [new Map(), new Map()];
  readonly #tape: BookTape;
  #events = 0;

  constructor(tape: BookTape) {
    this.#tape = tape;
    tape.listener = this;
  }

  addFrame(): void {
    this.#tape.playFrame();
    this.eventEnds.push(this.#events);
    this.rowEnds.push(this.#tape.row);
  }

  onTrade(taker: Side, priceTicks: Ticks, lots: Lots): void {
    const at = this.#addEvent();
    const { words } = this.pages[this.pages.length - 1];
    words[at + EventWord.kind] = TRADE;
    words[at + EventWord.flags] = taker;
    words[at + EventWord.place] = priceTicks;
    words[at + EventWord.changeLots] = lots;
  }

  onLevel({ kind, side, priceTicks, changeLots, orderId, isRevealed, lots, orders }: Readonly<LevelEvent>): void {
    const at = this.#addEvent();
    const { words, doubles } = this.pages[this.pages.length - 1];
    words[at + EventWord.kind] = kind;
    words[at + EventWord.flags] = isRevealed ? side + REVEALED : side;
    words[at + EventWord.place] = this.levelsByPrice[side].get(priceTicks) ?? this.#addLevel(side, priceTicks);
    words[at + EventWord.changeLots] = changeLots;
    words[at + EventWord.orderId] = orderId;
    words[at + EventWord.levelOrders] = orders;
    doubles[(at + EventWord.levelLots) >> 1] = lots;
  }

  /** How many of a side's levels lie below a price. */
  countBelow(side: Side, priceTicks: Ticks): number {
    const sorted = this.sortedLevels[side];
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.prices[sorted[middle]] < priceTicks) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** @returns where its words begin in the last page */
  #addEvent(): number {
    const index = this.#events++ % PAGE_EVENTS;
    if (index === 0) {
      const words = new Int32Array(PAGE_EVENTS * EVENT_WORDS);
      this.pages.push({ words, doubles: new Float64Array(words.buffer) });
    }
    return index * EVENT_WORDS;
  }

  #addLevel(side: Side, priceTicks: Ticks): number {
    const level = this.prices.push(priceTicks) - 1;
    this.sortedLevels[side].splice(this.countBelow(side, priceTicks), 0, level);
    this.levelsByPrice[side].set(priceTicks, level);
    return level;
  }
}
