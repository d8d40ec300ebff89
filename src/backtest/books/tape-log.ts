import { decimalGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { Side } from "../../model/side.ts";
import { gridRatio } from "../../venues/simulated/grid-ratio.ts";
import type { LevelEvent, TapeListener } from "./book-tape.ts";
import { StreamedTape, type TapeGrids } from "./streamed-tape.ts";
import { PageFile } from "./page-file.ts";
import type { RecordedBook, RecordedPart } from "./recorded-book.ts";

export const EventWord = {
  /** The kind, plus the side and the flags. */
  head: 0,
  priceTicks: 1,
  /** Those of a trade, or those that a level has lost to a cancel. */
  changeLots: 2,
  orderId: 3,
  levelOrders: 4,
  /** A float64 over two words: the level's lots, or when the next frame is due. */
  number: 6,
} as const;
export const EVENT_WORDS = 8;
export const PAGE_WORDS = 4_096 * EVENT_WORDS;

/** The bits of an event's head. One of no other kind is about a level. */
export const Head = { side: 1, isRevealed: 2, trade: 4, newRecording: 8, endOfFrame: 16, isWhole: 32 } as const;

export interface Page {
  readonly words: Int32Array;
  readonly doubles: Float64Array;
}

export function newPage(): Page {
  const words = new Int32Array(PAGE_WORDS);
  return { words, doubles: new Float64Array(words.buffer) };
}

/** The checks of a backtest and the runs of a sweep share one. */
const logs = new WeakMap<RecordedBook["parts"], { readonly grids: string; readonly log: TapeLog }>();

/** @throws {UserError} if the instrument's grid cannot hold the book */
export function logOf(book: RecordedBook, instrument: Instrument): TapeLog {
  const grids = `${instrument.tick.text} ${instrument.lot.text}`;
  const known = logs.get(book.parts);
  if (known?.grids === grids) return known.log;
  const log = new TapeLog(
    book,
    book.parts.map((part) => gridsOf(book, part, instrument)),
  );
  if (book.isPlayedOnce !== true) logs.set(book.parts, { grids, log });
  return log;
}

function gridsOf({ bookTick }: RecordedBook, { tick, lot }: RecordedPart, instrument: Instrument): TapeGrids {
  const ticksPerTick = gridRatio(decimalGrid(tick), instrument.tick);
  const lotsPerLot = gridRatio(decimalGrid(lot), instrument.lot);
  if (ticksPerTick === undefined || gridRatio(decimalGrid(bookTick), instrument.tick)?.over !== 1)
    throw new UserError(`--tick: expected a step that divides the book's ${bookTick}, found ${instrument.tick.text}`);
  if (lotsPerLot === undefined)
    throw new UserError(`--lot: expected a multiple or a divisor of the book's ${lot}, found ${instrument.lot.text}`);
  return { ticksPerTick, lotsPerLot };
}

/**
 * The trades and changes of a book, kept on disk for the other runs over it. A recorded book does not depend on the trader,
 * and matching its orders is most of a run's time. The log grows as far as a run asks for it. Its first frame is empty.
 */
export class TapeLog implements TapeListener {
  readonly #parts: readonly RecordedPart[];
  readonly #grids: readonly TapeGrids[];
  readonly #file: PageFile | undefined;
  /** Those that no run has read yet. Events are added to the last. */
  readonly #unread: Page[] = [];
  readonly #spare: Page[] = [];
  #page = newPage();
  #at = 0;
  #pagesRead = 0;
  #partAt = 0;
  #tape: StreamedTape;

  /** @param grids by part */
  constructor({ parts, isPlayedOnce }: RecordedBook, grids: readonly TapeGrids[]) {
    this.#parts = parts;
    this.#grids = grids;
    this.#file = isPlayedOnce === true ? undefined : new PageFile();
    this.#unread.push(this.#page);
    this.#tape = new StreamedTape(parts[0], grids[0], this);
    this.#endFrame();
  }

  /** Each run reads the pages in order, and no further than the last frame. */
  read(number: number, into: Page): void {
    if (number < this.#pagesRead) return this.#file?.read(number, into.words);
    while (this.#unread.length === 1 && this.#tape.nextNs < Infinity) this.#addFrame();
    const [page] = this.#unread.splice(0, 1);
    into.words.set(page.words);
    this.#file?.add(page.words);
    this.#spare.push(page);
    this.#pagesRead++;
  }

  onTrade(taker: Side, priceTicks: Ticks, lots: Lots): void {
    const at = this.#addEvent(Head.trade + taker);
    const { words } = this.#page;
    words[at + EventWord.priceTicks] = priceTicks;
    words[at + EventWord.changeLots] = lots;
  }

  onLevel({ side, priceTicks, canceledLots, orderId, isRevealed, lots, orders }: Readonly<LevelEvent>): void {
    const at = this.#addEvent(isRevealed ? side + Head.isRevealed : side);
    const { words, doubles } = this.#page;
    words[at + EventWord.priceTicks] = priceTicks;
    words[at + EventWord.changeLots] = canceledLots;
    words[at + EventWord.orderId] = orderId;
    words[at + EventWord.levelOrders] = orders;
    doubles[(at + EventWord.number) >> 1] = lots;
  }

  #addFrame(): void {
    this.#tape.playFrame();
    const isFollowed = this.#tape.nextNs === Infinity && this.#partAt + 1 < this.#parts.length;
    if (isFollowed) {
      this.#partAt++;
      this.#tape = new StreamedTape(this.#parts[this.#partAt], this.#grids[this.#partAt], this);
    }
    this.#endFrame();
    if (isFollowed) this.#addEvent(Head.newRecording);
  }

  #endFrame(): void {
    const at = this.#addEvent(this.#tape.isWhole ? Head.endOfFrame + Head.isWhole : Head.endOfFrame);
    this.#page.doubles[(at + EventWord.number) >> 1] = this.#tape.nextNs;
  }

  /** @returns where its words begin in the last page */
  #addEvent(head: number): number {
    if (this.#at === PAGE_WORDS) {
      this.#page = this.#spare.pop() ?? newPage();
      this.#page.words.fill(0);
      this.#unread.push(this.#page);
      this.#at = 0;
    }
    const at = this.#at;
    this.#page.words[at + EventWord.head] = head;
    this.#at += EVENT_WORDS;
    return at;
  }
}
