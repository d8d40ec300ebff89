import type { Nanos } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import { emptyEvent, type LevelEvent, type TapeListener } from "./book-tape.ts";
import { LevelBook } from "./level-book.ts";
import * as log from "./tape-log.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const { EVENT_WORDS, PAGE_WORDS } = log;
const {
  head: HEAD,
  number: NUMBER,
  priceTicks: PRICE_TICKS,
  changeLots: CHANGE_LOTS,
  levelOrders: LEVEL_ORDERS,
  orderId: ORDER_ID,
} = log.EventWord;
const {
  side: SIDE,
  trade: TRADE,
  endOfFrame: END_OF_FRAME,
  isWhole: IS_WHOLE,
  newRecording: NEW_RECORDING,
  isRevealed: IS_REVEALED,
} = log.Head;

/** By the last bits of a price: above 0 if a listener wants to hear of the levels there. Most changes concern nobody. */
export type PriceFilter = Int32Array;
export const FILTER_MASK = 1_023;
export const ALL_PRICES: PriceFilter = new Int32Array(FILTER_MASK + 1).fill(1);
const MASK = FILTER_MASK;

/** Plays a log as a `BookTape` would play the recording. */
export class LoggedTape {
  /** Valid between frames, and while a listener hears of a trade. */
  readonly book = new LevelBook();
  /** When the next frame is due, from the book's start; Infinity after the last. */
  nextNs: Nanos = Infinity;
  /** False before the first snapshot, and from the last frame before a gap until the next snapshot. */
  isWhole = false;
  newestOrderId = -1;
  readonly #log: log.TapeLog;
  readonly #event = emptyEvent();
  readonly #page = log.newPage();
  #pages = 0;
  #at = PAGE_WORDS;

  constructor(source: log.TapeLog) {
    this.#log = source;
    this.playFrame(undefined);
  }

  /** Plays one message of the venue, after which the book is consistent. */
  playFrame(listener: TapeListener | undefined, wanted: PriceFilter = ALL_PRICES): void {
    const { book } = this;
    const { words, doubles } = this.#page;
    for (let at = this.#at; ; at += EVENT_WORDS) {
      if (at === PAGE_WORDS) {
        this.#log.read(this.#pages++, this.#page);
        at = 0;
      }
      const head = words[at + HEAD];
      const side = (head & SIDE) as Side;
      if (head < TRADE) {
        const priceTicks = words[at + PRICE_TICKS];
        const orderId = words[at + ORDER_ID];
        book.set(side, priceTicks, doubles[(at + NUMBER) >> 1], words[at + LEVEL_ORDERS]);
        if (orderId > this.newestOrderId) this.newestOrderId = orderId;
        if (wanted[priceTicks & MASK] > 0) listener?.onLevel(this.#eventAt(at, side));
      } else if (head >= END_OF_FRAME) {
        this.#at = at + EVENT_WORDS;
        this.nextNs = doubles[(at + NUMBER) >> 1];
        this.isWhole = head >= IS_WHOLE;
        return;
      } else if (head === NEW_RECORDING) {
        book.clear();
        this.newestOrderId = -1;
      } else listener?.onTrade(side, words[at + PRICE_TICKS], words[at + CHANGE_LOTS]);
    }
  }

  #eventAt(at: number, side: Side): LevelEvent {
    const { words, doubles } = this.#page;
    const event = this.#event;
    event.side = side;
    event.priceTicks = words[at + PRICE_TICKS];
    event.lots = doubles[(at + NUMBER) >> 1];
    event.orders = words[at + LEVEL_ORDERS];
    event.canceledLots = words[at + CHANGE_LOTS];
    event.orderId = words[at + ORDER_ID];
    event.isRevealed = (words[at + HEAD] & IS_REVEALED) !== 0;
    return event;
  }
}
