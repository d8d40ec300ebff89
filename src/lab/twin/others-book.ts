import type { Lots, Ticks } from "../../core/units.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import { RecordKind } from "../../model/record.ts";
import type { Side } from "../../model/side.ts";
import type { TapedBook } from "./tape-writer.ts";

/** A book without one agent's few orders, so that a tape shows what the agent does to everybody else. */
export class OthersBook implements TapedBook {
  readonly #book: TapedBook;
  readonly #hidden: { readonly id: number; readonly side: number; readonly priceTicks: Ticks; lots: Lots }[] = [];

  constructor(book: TapedBook) {
    this.#book = book;
  }

  /** Follows a change of the whole book. @returns whether it is of one of the agent's orders */
  hides(words: Int32Array, at: number, isAgentsCommand: boolean): boolean {
    const id = words[at + DeltaWord.venueOrderId];
    const lots = words[at + DeltaWord.changeLots];
    if (words[at] === RecordKind.orderAdded) {
      if (isAgentsCommand)
        this.#hidden.push({ id, side: words[at + DeltaWord.side], priceTicks: words[at + DeltaWord.priceTicks], lots });
      return isAgentsCommand;
    }
    const place = this.#hidden.findIndex((order) => order.id === id);
    if (place < 0) return false;
    this.#hidden[place].lots -= lots;
    if (this.#hidden[place].lots <= 0) this.#hidden.splice(place, 1);
    return true;
  }

  levelLots(side: Side, priceTicks: Ticks): Lots {
    let lots = this.#book.levelLots(side, priceTicks);
    for (const order of this.#hidden) if (order.side === side && order.priceTicks === priceTicks) lots -= order.lots;
    return Math.max(0, lots);
  }

  bestPriceTicks(side: Side): Ticks {
    return this.#firstShown(side, this.#book.bestPriceTicks(side));
  }

  nextPriceTicks(side: Side, priceTicks: Ticks): Ticks {
    return this.#firstShown(side, this.#book.nextPriceTicks(side, priceTicks));
  }

  #firstShown(side: Side, priceTicks: Ticks): Ticks {
    const isShown = priceTicks === 0 || this.levelLots(side, priceTicks) > 0;
    return isShown ? priceTicks : this.nextPriceTicks(side, priceTicks);
  }
}
