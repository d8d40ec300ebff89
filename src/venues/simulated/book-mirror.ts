import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Execute, FlowBook } from "./order-flow.ts";
import type { RecordedLevels } from "./recorded-levels.ts";
import { NONE } from "./recorded-levels.ts";
import type { RecordedOrderCounts } from "./recorded-orders.ts";
import { RecordedOrders } from "./recorded-orders.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const BUY = Side.buy;
const SELL = Side.sell;
const NO = NONE;

/** Counts of a mirrored market's effects on the book, and of unexplained changes. */
export interface BookMirrorCounts extends RecordedOrderCounts {
  /** Changes of an order that was not seen to arrive: they count for its level. */
  unknownOrders: number;
  /** Changes that take more from a level than had been shown there. */
  unexplained: number;
}

export interface BookMirrorOptions {
  readonly instrument: number;
  /** Account of the mirrored resting orders, and of those that took liquidity from them. */
  readonly maker: number;
  readonly taker: number;
  readonly counts: BookMirrorCounts;
}

/**
 * Mirrors another market in a book in which others trade too: its reported quantity caps the mirrored orders at each
 * level, and its trades become orders that take liquidity. Where the market is known by its levels alone (L2), more is
 * an order at the end of the queue, and less is taken from the newest ones.
 */
export class BookMirror {
  readonly #orders: RecordedOrders;
  readonly #counts: BookMirrorCounts;
  /** Levels that trades have taken from since the last frame: twice the price plus the side. */
  readonly #touched = new Set<number>();

  constructor(options: BookMirrorOptions) {
    this.#orders = new RecordedOrders(options);
    this.#counts = options.counts;
  }

  /** The mirrored orders, for checks. */
  get levels(): RecordedLevels {
    return this.#orders.levels;
  }

  get book(): FlowBook {
    return this.#orders.book;
  }

  /** Sets the target of subsequent commands. */
  attach(book: FlowBook, execute: Execute): void {
    this.#orders.attach(book, execute);
  }

  /** Takes all mirrored orders out of the book. */
  clear(): void {
    this.#orders.cancelAll();
  }

  /** Sets a level's quantity, for recordings without individual orders. */
  setLevel(side: Side, priceTicks: Ticks, lots: Lots): void {
    const { levels } = this.#orders;
    let level = levels.find(side, priceTicks);
    if (level === NO) {
      if (lots === 0) return;
      level = levels.open(side, priceTicks);
    }
    levels.setRecordedLots(level, lots);
    this.#orders.fit(level);
    levels.closeIfEmpty(level);
  }

  /** What the mirrored market last said of a level. */
  recordedLots(side: Side, priceTicks: Ticks): Lots {
    const level = this.levels.find(side, priceTicks);
    return level === NO ? 0 : this.levels.recordedLots(level);
  }

  /** Removes the mirrored levels that are better than a price, including those that `endFrame` would restore. */
  removeBetter(side: Side, priceTicks: Ticks): void {
    const { book } = this.#orders;
    for (let price = book.bestPriceTicks(side); price !== 0 && isBetter(side, price, priceTicks);) {
      const next = book.nextPriceTicks(side, price);
      this.setLevel(side, price, 0);
      price = next;
    }
    if (this.#touched.size === 0) return;
    for (const key of this.#touched) {
      if (key % 2 === side && isBetter(side, (key - side) / 2, priceTicks)) this.setLevel(side, (key - side) / 2, 0);
    }
  }

  trade(takerSide: Side, priceTicks: Ticks, lots: Lots): void {
    const { book } = this.#orders;
    const side = takerSide === BUY ? SELL : BUY;
    let left = lots;
    let price = book.bestPriceTicks(side);
    while (price !== 0 && left > 0 && (side === SELL ? price <= priceTicks : price >= priceTicks)) {
      this.#touched.add(price * 2 + side);
      left -= book.levelLots(side, price);
      price = book.nextPriceTicks(side, price);
    }
    this.#orders.take(takerSide, priceTicks, lots);
  }

  /**
   * A frame holds all changes, but its trades may arrive before or after it. Traded lots are deducted until the next
   * frame, which then prevails.
   */
  endFrame(): void {
    if (this.#touched.size === 0) return;
    const { levels } = this.#orders;
    for (const key of this.#touched) {
      const side = (key % 2) as Side;
      const level = levels.find(side, (key - side) / 2);
      if (level === NO) continue;
      this.#orders.fit(level);
      levels.closeIfEmpty(level);
    }
    this.#touched.clear();
  }

  addOrder(side: Side, priceTicks: Ticks, lots: Lots, recordedId: number): void {
    if (lots === 0) return;
    const { levels } = this.#orders;
    let level = levels.find(side, priceTicks);
    if (level === NO) level = levels.open(side, priceTicks);
    levels.setRecordedLots(level, levels.recordedLots(level) + lots);
    this.#orders.add(level, lots, recordedId);
  }

  /** An order was reduced or deleted. */
  takeAway(side: Side, priceTicks: Ticks, lots: Lots, recordedId: number): void {
    const { levels } = this.#orders;
    const order = levels.known(recordedId);
    const level = this.#lowerRecord(order, side, priceTicks, lots);
    if (level === NO) return;
    const taken = order === NO ? 0 : this.#orders.shrink(order, lots);
    if (taken < lots) this.#orders.trimToRecord(level, levels.known(recordedId));
    levels.closeIfEmpty(level);
  }

  executeOrder(side: Side, priceTicks: Ticks, lots: Lots, recordedId: number): void {
    const orders = this.#orders;
    const { levels } = orders;
    const order = levels.known(recordedId);
    const level = this.#lowerRecord(order, side, priceTicks, lots);
    const before = orders.tradedLots;
    orders.take(side === BUY ? SELL : BUY, priceTicks, lots);
    if (level === NO) return;
    // Lots that agents traded in the order's place are deducted from it too, so that volume matches the recording. Stop
    // orders that it set off may have traded with recorded ones as well.
    const hit = Math.min(lots, Math.abs(orders.tradedLots - before));
    if (order !== NO) orders.shrink(order, lots - hit);
    orders.trimToRecord(level, levels.known(recordedId));
    levels.closeIfEmpty(level);
  }

  /** Records that an order has lost lots. @param order `NONE` if unknown @returns its level, or `NONE` if unknown */
  #lowerRecord(order: number, side: Side, priceTicks: Ticks, lots: Lots): number {
    const { levels } = this.#orders;
    if (order === NO) this.#counts.unknownOrders++;
    const level = order === NO ? levels.find(side, priceTicks) : levels.levelOf(order);
    const recorded = level === NO ? 0 : levels.recordedLots(level);
    if (recorded < lots) this.#counts.unexplained++;
    if (level !== NO) levels.setRecordedLots(level, Math.max(0, recorded - lots));
    return level;
  }
}

/** Whether a price comes before another in a side of the book. */
export function isBetter(side: Side, priceTicks: Ticks, thanTicks: Ticks): boolean {
  return side === BUY ? priceTicks > thanTicks : priceTicks < thanTicks;
}
