import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { FlowBook } from "../../venues/simulated/order-flow.ts";
import type { Ladder } from "../../venues/twin/ladder.ts";
import { laddersOf } from "../../venues/twin/ladder.ts";
import type { Change, EventTape } from "./event-tape.ts";
import { applyChange } from "./event-tape.ts";

export type TapedBook = Pick<FlowBook, "bestPriceTicks" | "nextPriceTicks" | "levelLots">;

/** Tapes what happens in the best levels of a book. */
export class TapeWriter implements EventTape {
  readonly levels: number;
  readonly hasOrders: boolean;
  readonly changes: Change[] = [];
  /** The time of what is written. */
  endNs: Nanos = 0;
  readonly #book: TapedBook;
  readonly #ladders: readonly Ladder[];

  constructor(book: TapedBook, { levels, hasOrders }: Pick<EventTape, "levels" | "hasOrders">) {
    this.#book = book;
    this.levels = levels;
    this.hasOrders = hasOrders;
    this.#ladders = laddersOf(levels);
  }

  /** Writes an event if it is in view. Trades at one price in one instant are one event, and so are cancels of unknown orders. */
  write(what: "add" | "cancel" | "take", side: number, order: { priceTicks: Ticks; lots: Lots; id: number }): void {
    const { priceTicks, lots } = order;
    const ladder = this.#ladders[side];
    const level = ladder.find(priceTicks);
    if (lots <= 0 || (what !== "take" && ladder.rankOf(priceTicks) >= this.levels)) return;
    if (what !== "add" && level === undefined) return;
    const isKnown = what === "add" || (what === "cancel" && level?.orders.some(({ id }) => id === order.id) === true);
    const id = this.hasOrders && isKnown ? order.id : -1;
    const edgeTicks = ladder.levels.at(this.levels - 1)?.priceTicks;
    const empties = what !== "add" && lots >= (level?.lots ?? 0);
    const change: Change = { what, timeNs: this.endNs, side, priceTicks, lots, id };
    applyChange(ladder, change);
    const last = this.changes.at(-1);
    const isSame = last?.what === what && last.timeNs === this.endNs && last.side === side;
    if (isSame && last.priceTicks === priceTicks && (id < 0 || last.id < 0)) last.lots += lots;
    else this.changes.push(change);
    if (empties && edgeTicks !== undefined) this.#show(ladder, this.levels - 1, this.#behind(ladder, edgeTicks));
  }

  /** Writes the events that lead from the last view to the book's, for feeds that only state levels. */
  infer(): void {
    const [bids, asks] = this.#ladders;
    const isRising = this.#book.bestPriceTicks(asks.side) > (asks.levels.at(0)?.priceTicks ?? 0);
    // The side that retreats comes first, so that the two never cross.
    for (const ladder of isRising ? [asks, bids] : [bids, asks]) {
      const { side, levels } = ladder;
      const prices = this.#pricesOf(ladder);
      if (levels.length < this.levels || prices.length < this.levels) continue;
      for (const priceTicks of prices.toReversed()) {
        const lots = this.#book.levelLots(side, priceTicks) - (ladder.find(priceTicks)?.lots ?? 0);
        if (lots > 0) this.write("add", side, { priceTicks, lots, id: -1 });
      }
      for (let rank = 0; rank < Math.min(this.levels, levels.length);) {
        const { priceTicks, lots } = levels[rank];
        const left = this.#book.levelLots(side, priceTicks);
        if (left < lots) this.write("cancel", side, { priceTicks, lots: lots - left, id: -1 });
        if (left > 0) rank++;
      }
    }
  }

  /** Shows the levels that differ from the book's without an event. */
  align(): void {
    for (const ladder of this.#ladders) {
      let priceTicks = this.#book.bestPriceTicks(ladder.side);
      for (let rank = 0; rank < this.levels; rank++) {
        const level = ladder.levels.at(rank);
        const lots = priceTicks === 0 ? 0 : this.#book.levelLots(ladder.side, priceTicks);
        if ((level?.priceTicks ?? 0) !== priceTicks || (level?.lots ?? 0) !== lots)
          this.#show(ladder, rank, priceTicks);
        if (priceTicks === 0) break;
        priceTicks = this.#book.nextPriceTicks(ladder.side, priceTicks);
      }
    }
  }

  #pricesOf({ side }: Ladder): Ticks[] {
    const prices: Ticks[] = [];
    for (let price = this.#book.bestPriceTicks(side); price !== 0 && prices.push(price) < this.levels;)
      price = this.#book.nextPriceTicks(side, price);
    return prices;
  }

  #behind({ side, sign }: Ladder, edgeTicks: Ticks): Ticks {
    let price = this.#book.bestPriceTicks(side);
    while (price !== 0 && sign * (price - edgeTicks) >= 0) price = this.#book.nextPriceTicks(side, price);
    return price;
  }

  #show(ladder: Ladder, rank: number, priceTicks: Ticks): void {
    const lots = priceTicks === 0 ? 0 : this.#book.levelLots(ladder.side, priceTicks);
    const change: Change = { what: "show", timeNs: this.endNs, side: ladder.side, priceTicks, lots, id: rank };
    applyChange(ladder, change);
    this.changes.push(change);
  }
}
