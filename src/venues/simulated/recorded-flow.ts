import { assert } from "../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import type { BookMirrorCounts } from "./book-mirror.ts";
import { BookMirror, isBetter } from "./book-mirror.ts";
import type { GridRatio } from "./grid-ratio.ts";
import { TradeTiming } from "./trade-timing.ts";
import type { Execute, FlowBook, OrderFlow } from "./order-flow.ts";
import type { RecordedLevels } from "./recorded-levels.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const Row = { ...RowKind };
const UNPLAYABLE = RowFlag.unsynchronised | RowFlag.sideUnknown;
const LAST_OF_FRAME = RowFlag.lastOfFrame;

/** By kind of row: 1 if it affects the book. */
const IS_PLAYED = new Uint8Array(256);
for (const kind of [
  RowKind.clear,
  RowKind.snapshotLevel,
  RowKind.level,
  RowKind.windowLevel,
  RowKind.trade,
  RowKind.quoteBid,
  RowKind.quoteAsk,
  RowKind.orderAdd,
  RowKind.orderReduce,
  RowKind.orderDelete,
  RowKind.orderExecute,
]) {
  IS_PLAYED[kind] = 1;
}

export interface RecordedFlowOptions {
  readonly rows: RecordingChunk;
  readonly instrument: number;
  /** Account of the recorded resting orders, and of those that took liquidity from them. */
  readonly maker: number;
  readonly taker: number;
  /** Steps of the instrument's grids in one of the recording's. */
  readonly ticksPerTick: GridRatio;
  readonly lotsPerLot: GridRatio;
  /** How much faster than recorded the rows are played. */
  readonly speed: number;
}

/** Counts of a recording's effects on the book, and of rows that could not be applied. */
export interface RecordedFlowCounts extends BookMirrorCounts {
  rows: number;
  /** Outdated quotes, executions of hidden orders, auctions, halts, unsynchronised levels: nothing that the book could act on. */
  notPlayed: number;
  /** Rows with a price between two ticks of the instrument: left out. */
  offGrid: number;
  /** Rows with a part of a lot of the instrument: that part is left out. */
  roundedDown: number;
}

/**
 * Plays recorded order flow into a book in which others trade too.
 *
 * A level's recorded quantity caps its recorded orders; liquidity that agents take is gone until the next row that
 * names the level. A recorded execution becomes an order that takes liquidity at that price, so the first order in the
 * queue trades, agents included; lots that agents trade in place of a recorded order are deducted from it.
 *
 * Order-level recordings (L3) are played order by order; lots of which only the level is known (the snapshot's, and
 * those that come into the recorded window from beyond its edge) become orders without a number. Level recordings (L2)
 * have no others: more is an order at the end of the queue, less is taken from the newest ones. docs/backtesting/recordings.md says
 * more.
 */
export class RecordedFlow implements OrderFlow {
  nextTimeNs: Nanos;
  readonly counts: RecordedFlowCounts = {
    rows: 0,
    orders: 0,
    cancels: 0,
    reductions: 0,
    increases: 0,
    takes: 0,
    notPlayed: 0,
    unknownOrders: 0,
    unexplained: 0,
    refused: 0,
    cut: 0,
    offGrid: 0,
    roundedDown: 0,
  };

  /** Accounts of the recorded orders. */
  readonly accounts: { readonly maker: number; readonly taker: number };
  readonly #rows: RecordingChunk;
  readonly #ticks: GridRatio;
  readonly #lots: GridRatio;
  readonly #speed: number;
  readonly #startNs: number;
  readonly #mirror: BookMirror;
  readonly #trades: TradeTiming;
  #row = 0;
  /** Update id of the newest levels played; Infinity while there is no book, so that no quote is newer. */
  #depthSequence = Infinity;
  /** Update id of the last quote played, and its recorded prices by side. */
  #quoteSequence = -1;
  readonly #quotePrices = new Int32Array(2);

  constructor(options: RecordedFlowOptions) {
    assert(options.speed > 0, "a recording is played at a speed above 0");
    this.accounts = { maker: options.maker, taker: options.taker };
    this.#rows = options.rows;
    this.#trades = new TradeTiming(options.rows);
    this.#ticks = options.ticksPerTick;
    this.#lots = options.lotsPerLot;
    this.#speed = options.speed;
    this.#startNs = options.rows.rows === 0 ? 0 : options.rows.receiveTime[0];
    this.#mirror = new BookMirror({ ...options, counts: this.counts });
    this.nextTimeNs = options.rows.rows === 0 ? Infinity : 0;
  }

  /** The recorded orders, for checks. */
  get levels(): RecordedLevels {
    return this.#mirror.levels;
  }

  emit(nowNs: Nanos, book: FlowBook, execute: Execute): void {
    const { rows, receiveTime } = this.#rows;
    this.#mirror.attach(book, execute);
    let playedNs = NaN;
    while (this.#row < rows) {
      // The rows of a frame have one time, which is worked out once.
      const recordedNs = receiveTime[this.#row];
      if (recordedNs !== playedNs && this.#timeOf(recordedNs) > nowNs) break;
      playedNs = recordedNs;
      this.#play(this.#row++);
    }
    this.#lookAhead();
  }

  /** Plays the next row, whatever its time; only while `nextTimeNs` is finite. */
  playNext(book: FlowBook, execute: Execute): void {
    this.#mirror.attach(book, execute);
    this.#play(this.#row++);
    this.#lookAhead();
  }

  /** For rows that are a window on a longer recording. @returns how many the caller must now drop from their start */
  forgetPlayed(): number {
    const trade = this.#trades.next;
    // The last one may be the bid of a quote.
    const rows = Math.max(0, Math.min(this.#row - 1, trade < 0 ? Infinity : trade));
    this.#row -= rows;
    this.#trades.forget(rows);
    return rows;
  }

  #lookAhead(): void {
    const { rows, receiveTime } = this.#rows;
    this.counts.rows = this.#row;
    this.nextTimeNs = this.#row === rows ? Infinity : this.#timeOf(receiveTime[this.#row]);
  }

  #timeOf(recordedNs: number): Nanos {
    return Math.max(0, Math.round((recordedNs - this.#startNs) / this.#speed));
  }

  #play(row: number): void {
    const trades = this.#trades;
    if (this.#rows.kind[row] !== Row.trade) this.#apply(row);
    for (let trade = trades.next; trade >= 0 && trade <= row; trade = trades.next) {
      if (this.#quoteSequence >= 0 && trades.mayWait(trade, row)) return;
      trades.advance();
      this.#apply(trade);
    }
  }

  #apply(row: number): void {
    const rows = this.#rows;
    const kind = rows.kind[row];
    const flags = rows.flags[row];
    if (kind === Row.gap && this.#depthSequence !== Infinity) this.#clear(Infinity);
    if (IS_PLAYED[kind] === 0 || (flags & UNPLAYABLE) !== 0) {
      this.counts.notPlayed++;
      return;
    }
    if (kind === Row.quoteBid || kind === Row.quoteAsk) {
      if (rows.sequence[row] <= this.#depthSequence) this.counts.notPlayed++;
      else if (kind === Row.quoteAsk && rows.kind[row - 1] === Row.quoteBid) this.#playQuote(row - 1);
      return;
    }
    const side = rows.side[row] as Side;
    const price = this.#priceOf(row);
    if (price < 0) return;
    const lots = this.#lotsOf(row);
    switch (kind) {
      case Row.level:
        this.#playLevel(row, price, lots);
        return;
      case Row.snapshotLevel:
        this.#mirror.setLevel(side, price, lots);
        if ((flags & LAST_OF_FRAME) !== 0) this.#mirror.endFrame();
        return;
      case Row.windowLevel:
        this.#mirror.setLevel(side, price, lots);
        return;
      case Row.trade:
        this.#mirror.trade(side, price, lots);
        return;
      case Row.orderAdd:
        this.#mirror.addOrder(side, price, lots, rows.orderId[row]);
        return;
      case Row.orderReduce:
      case Row.orderDelete:
        this.#mirror.takeAway(side, price, lots, rows.orderId[row]);
        return;
      case Row.orderExecute:
        this.#mirror.executeOrder(side, price, lots, rows.orderId[row]);
        return;
      case Row.clear:
        this.#clear(rows.sequence[row]);
    }
  }

  #clear(sequence: number): void {
    this.#mirror.clear();
    this.#depthSequence = sequence;
    this.#quoteSequence = -1;
  }

  #playLevel(row: number, price: Ticks, lots: Lots): void {
    const rows = this.#rows;
    const side = rows.side[row] as Side;
    this.#depthSequence = rows.sequence[row];
    // A quote that has overtaken this frame has the newer word on its own price and on better ones.
    if (rows.sequence[row] >= this.#quoteSequence || isBetter(side, this.#quotePrices[side], rows.price[row])) {
      this.#playTradesBefore(row, price, lots);
      this.#mirror.setLevel(side, price, lots);
    }
    if ((rows.flags[row] & LAST_OF_FRAME) !== 0) this.#mirror.endFrame();
  }

  /** Makes the best levels those of a quote: the bid in `row`, the ask in the next. */
  #playQuote(row: number): void {
    const mirror = this.#mirror;
    const bid = this.#priceOf(row);
    const ask = this.#priceOf(row + 1);
    if (bid <= 0 || ask <= bid) return;
    const bidLots = this.#lotsOf(row);
    const askLots = this.#lotsOf(row + 1);
    this.#playTradesBefore(row, bid, bidLots);
    this.#playTradesBefore(row + 1, ask, askLots);
    this.#quoteSequence = this.#rows.sequence[row];
    this.#quotePrices[Side.buy] = this.#rows.price[row];
    this.#quotePrices[Side.sell] = this.#rows.price[row + 1];
    mirror.removeBetter(Side.buy, bid);
    mirror.removeBetter(Side.sell, ask);
    mirror.setLevel(Side.buy, bid, bidLots);
    mirror.setLevel(Side.sell, ask, askLots);
    mirror.endFrame();
  }

  /** Plays the trades that a level or a quote includes, whenever they were received. */
  #playTradesBefore(row: number, price: Ticks, lots: Lots): void {
    for (let trade = this.#trades.next; trade >= 0; trade = this.#trades.next) {
      const order = this.#trades.order(trade, row);
      if (order === "after" || (order === "tied" && !this.#shows(row, trade, price, lots))) return;
      this.#trades.advance();
      this.#apply(trade);
    }
  }

  /** Whether a level or a quote takes away orders of the kind that a trade needs. */
  #shows(row: number, trade: number, price: Ticks, lots: Lots): boolean {
    const rows = this.#rows;
    const side = rows.side[row] as Side;
    const isBehindTrade = isBetter(side, rows.price[trade], rows.price[row]);
    if (side === rows.side[trade]) return lots > 0 && !isBehindTrade;
    return (isBehindTrade && rows.kind[row] !== Row.level) || lots < this.#mirror.recordedLots(side, price);
  }

  /** The row's price in the instrument's ticks; -1 where it has none. */
  #priceOf(row: number): Ticks {
    const { times, over } = this.#ticks;
    const price = (this.#rows.price[row] * times) / over;
    if (price > this.#mirror.book.rules.priceTicksMax) {
      this.counts.refused++;
      return -1;
    }
    if (over === 1 || Number.isInteger(price)) return price;
    this.counts.offGrid++;
    return -1;
  }

  #lotsOf(row: number): Lots {
    const { times, over } = this.#lots;
    const lots = (this.#rows.qty[row] * times) / over;
    if (over === 1 || Number.isInteger(lots)) return lots;
    this.counts.roundedDown++;
    return Math.floor(lots);
  }
}
