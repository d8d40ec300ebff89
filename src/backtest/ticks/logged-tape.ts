import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { canceledLotsOf, emptyEvent, type Tape, type TapeBook, type TapeListener } from "./book-tape.ts";
import { EVENT_WORDS, EventWord, PAGE_EVENTS, REVEALED, type TapeLog, TRADE } from "./tape-log.ts";

/** Plays a log as its `BookTape` would play the recording. Its book has only the sums of the levels. */
export class LoggedTape implements Tape, TapeBook {
  readonly book: TapeBook = this;
  listener: TapeListener | undefined;
  row = 0;
  newestOrderId = -1;
  readonly #log: TapeLog;
  readonly #event = emptyEvent();
  /** By the log's levels, as far as they have been played. */
  readonly #lots: Lots[] = [];
  readonly #orders: number[] = [];
  readonly #bestTicks: [Ticks, Ticks] = [0, 0];
  #frames = 0;
  #events = 0;

  constructor(log: TapeLog) {
    this.#log = log;
  }

  playFrame(): void {
    const log = this.#log;
    const frame = this.#frames++;
    if (frame === log.eventEnds.length) log.addFrame();
    for (const end = log.eventEnds[frame]; this.#events < end; this.#events++) {
      const { words, doubles } = log.pages[Math.floor(this.#events / PAGE_EVENTS)];
      const at = (this.#events % PAGE_EVENTS) * EVENT_WORDS;
      const side = (words[at + EventWord.flags] & ~REVEALED) as Side;
      if (words[at + EventWord.kind] !== TRADE) this.#playDelta(side, words, doubles, at);
      else this.listener?.onTrade(side, words[at + EventWord.place], words[at + EventWord.changeLots]);
    }
    this.row = log.rowEnds[frame];
  }

  bestPriceTicks(side: Side): Ticks {
    return this.#bestTicks[side];
  }

  nextPriceTicks(side: Side, priceTicks: Ticks): Ticks {
    const log = this.#log;
    const sorted = log.sortedLevels[side];
    const step = side === Side.buy ? -1 : 1;
    let at = side === Side.buy ? log.countBelow(side, priceTicks) - 1 : log.countBelow(side, priceTicks + 1);
    for (; at >= 0 && at < sorted.length; at += step)
      if (valueAt(this.#lots, sorted[at]) > 0) return log.prices[sorted[at]];
    return 0;
  }

  levelLots(side: Side, priceTicks: Ticks): Lots {
    return valueAt(this.#lots, this.#log.levelsByPrice[side].get(priceTicks));
  }

  levelOrders(side: Side, priceTicks: Ticks): number {
    return valueAt(this.#orders, this.#log.levelsByPrice[side].get(priceTicks));
  }

  #playDelta(side: Side, words: Int32Array, doubles: Float64Array, at: number): void {
    const level = words[at + EventWord.place];
    const event = this.#event;
    event.side = side;
    event.priceTicks = this.#log.prices[level];
    event.lots = doubles[(at + EventWord.levelLots) >> 1];
    event.orders = words[at + EventWord.levelOrders];
    event.kind = words[at + EventWord.kind];
    event.changeLots = words[at + EventWord.changeLots];
    event.canceledLots = canceledLotsOf(event);
    event.orderId = words[at + EventWord.orderId];
    event.isRevealed = words[at + EventWord.flags] >= REVEALED;
    this.#lots[level] = event.lots;
    this.#orders[level] = event.orders;
    this.#moveBest(side, event.priceTicks, event.lots);
    this.newestOrderId = Math.max(this.newestOrderId, event.orderId);
    this.listener?.onLevel(event);
  }

  #moveBest(side: Side, priceTicks: Ticks, lots: Lots): void {
    const bestTicks = this.#bestTicks[side];
    const isBetter = bestTicks === 0 || (side === Side.buy ? priceTicks > bestTicks : priceTicks < bestTicks);
    if (lots > 0 && isBetter) this.#bestTicks[side] = priceTicks;
    else if (lots === 0 && priceTicks === bestTicks) this.#bestTicks[side] = this.nextPriceTicks(side, priceTicks);
  }
}

/** Another run may have taken the log further, to levels that this one has yet to meet. */
function valueAt(byLevel: readonly number[], level: number | undefined): number {
  return level !== undefined && level < byLevel.length ? byLevel[level] : 0;
}
