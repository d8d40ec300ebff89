import type { Nanos } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import { emptyEvent, type TapeListener } from "./book-tape.ts";
import { LevelBook } from "./level-book.ts";
import * as log from "./tape-log.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const { EVENT_WORDS, PAGE_WORDS } = log;
const EventWord = { ...log.EventWord };
const Head = { ...log.Head };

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
  playFrame(listener: TapeListener | undefined): void {
    const { words, doubles } = this.#page;
    for (let at = this.#at; ; at += EVENT_WORDS) {
      if (at === PAGE_WORDS) {
        this.#log.read(this.#pages++, this.#page);
        at = 0;
      }
      const head = words[at + EventWord.head];
      const side = (head & Head.side) as Side;
      if (head < Head.trade) this.#playLevel(side, at, listener);
      else if (head >= Head.endOfFrame) {
        this.#at = at + EVENT_WORDS;
        this.nextNs = doubles[(at + EventWord.number) >> 1];
        this.isWhole = head >= Head.isWhole;
        return;
      } else if (head === Head.newRecording) {
        this.book.clear();
        this.newestOrderId = -1;
      } else listener?.onTrade(side, words[at + EventWord.priceTicks], words[at + EventWord.changeLots]);
    }
  }

  #playLevel(side: Side, at: number, listener: TapeListener | undefined): void {
    const { words, doubles } = this.#page;
    const event = this.#event;
    event.side = side;
    event.priceTicks = words[at + EventWord.priceTicks];
    event.lots = doubles[(at + EventWord.number) >> 1];
    event.orders = words[at + EventWord.levelOrders];
    event.canceledLots = words[at + EventWord.changeLots];
    event.orderId = words[at + EventWord.orderId];
    event.isRevealed = (words[at + EventWord.head] & Head.isRevealed) !== 0;
    this.book.set(side, event.priceTicks, event.lots, event.orders);
    this.newestOrderId = Math.max(this.newestOrderId, event.orderId);
    listener?.onLevel(event);
  }
}
