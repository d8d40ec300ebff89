import { type RecordingRow, RowFlag, RowKind } from "../../../store/columnar/recording-chunk.ts";
import type { RecordingWriter } from "../../../store/columnar/recording-writer.ts";
import type { BinanceLevel, QuoteFrame, TradeFrame } from "../frame.ts";
import type { BookFrame, BookSink, BookSnapshot, ChainGap, Diff } from "./book-sync.ts";
import { type ImportGrids, readLots, readTicks } from "../../../store/import/import-grids.ts";
import type { LineFault } from "../../../store/import/quarantine.ts";
import { eventNs, type FrameClock, receiveNs } from "../../../store/import/recording-time.ts";

/** A trade with its numbers read. */
export interface BinanceTrade {
  readonly eventTime: number;
  readonly isEventTimeKnown: boolean;
  readonly receiveTime: number;
  readonly price: number;
  readonly qty: number;
}

/** Turns Binance frames into rows of one instrument's dataset. Numbers are read before the first row is written. */
export class BinanceRows implements BookSink {
  levelsLeftOut = 0;
  readonly #writer: RecordingWriter;
  readonly #grids: ImportGrids;
  readonly #startSeconds: number;
  readonly #onGap: (gap: ChainGap) => void;
  readonly #row: RecordingRow = {
    eventTime: 0,
    receiveTime: 0,
    kind: RowKind.clear,
    side: 0,
    price: 0,
    qty: 0,
    orderId: 0,
    sequence: 0,
    flags: 0,
  };

  constructor(
    writer: RecordingWriter,
    options: ImportGrids & { startSeconds: number; onGap: (gap: ChainGap) => void },
  ) {
    this.#writer = writer;
    this.#grids = options;
    this.#startSeconds = options.startSeconds;
    this.#onGap = options.onGap;
  }

  /**
   * Reads a diff's or a snapshot's numbers. A level off the grid or out of range is left out, because refusing the frame
   * would break the chain. If only its quantity is odd, it is written as empty, so that its old quantity does not stay.
   */
  readBook(
    frame: FrameClock & { bids: readonly BinanceLevel[]; asks: readonly BinanceLevel[] },
  ): BookFrame | LineFault {
    const { bids, asks } = frame;
    const prices = new Int32Array(bids.length + asks.length);
    const qtys = new Float64Array(prices.length);
    let [kept, bidsKept] = [0, 0];
    for (let i = 0; i < prices.length; i++) {
      const level = i < bids.length ? bids[i] : asks[i - bids.length];
      const price = readTicks(level[0], this.#grids);
      const qty = readLots(level[1], this.#grids);
      if (typeof price !== "number" && price.code === "bad-number") return price;
      if (typeof qty !== "number" && qty.code === "bad-number") return qty;
      if (typeof price !== "number" || typeof qty !== "number") this.levelsLeftOut++;
      if (typeof price !== "number") continue;
      prices[kept] = price;
      qtys[kept++] = typeof qty === "number" ? qty : 0;
      if (i < bids.length) bidsKept++;
    }
    return { ...this.#times(frame), bids: bidsKept, prices: prices.slice(0, kept), qtys: qtys.slice(0, kept) };
  }

  readQuote(frame: QuoteFrame): BookFrame | LineFault {
    const [bid, ask] = [this.#numbers(frame.bid), this.#numbers(frame.ask)];
    if ("code" in bid) return bid;
    if ("code" in ask) return ask;
    return {
      ...this.#times(frame),
      bids: 1,
      prices: Int32Array.of(bid.price, ask.price),
      qtys: Float64Array.of(bid.qty, ask.qty),
    };
  }

  onDiff(diff: Diff, state: { isSynchronised: boolean; releasedAt: number | undefined }): void {
    const { isSynchronised, releasedAt } = state;
    const marks = (isSynchronised ? 0 : RowFlag.unsynchronised) | (releasedAt === undefined ? 0 : RowFlag.released);
    this.#startFrame(diff, diff.lastUpdateId);
    this.#row.receiveTime = releasedAt ?? diff.receiveTime;
    this.#levels(diff, RowKind.level, marks);
  }

  onSnapshot(snapshot: BookSnapshot): void {
    const row = this.#row;
    this.#startFrame(snapshot, snapshot.lastUpdateId);
    const timeMark = snapshot.isEventTimeKnown ? 0 : RowFlag.eventTimeUnknown;
    const isEmpty = snapshot.prices.length === 0;
    row.kind = RowKind.clear;
    row.flags = RowFlag.snapshot | timeMark | (isEmpty ? RowFlag.lastOfFrame : 0);
    this.#writer.append(row);
    this.#levels(snapshot, RowKind.snapshotLevel, RowFlag.snapshot);
  }

  onGap(gap: ChainGap, diff: Diff): void {
    this.#startFrame(diff, gap.lastUpdateId);
    this.#row.kind = RowKind.gap;
    this.#row.qty = Math.max(0, gap.nextGoesOnFrom - gap.lastUpdateId);
    this.#row.flags = RowFlag.unsynchronised | RowFlag.lastOfFrame;
    this.#writer.append(this.#row);
    this.#onGap(gap);
  }

  /** Reads a trade's numbers. */
  readTrade(frame: TradeFrame): BinanceTrade | LineFault {
    const numbers = this.#numbers([frame.price, frame.qty]);
    return "code" in numbers ? numbers : { ...this.#times(frame), ...numbers };
  }

  writeTrade(frame: TradeFrame, trade: BinanceTrade): void {
    const row = this.#row;
    this.#startFrame(trade, frame.id);
    row.kind = RowKind.trade;
    row.side = frame.buyerIsMaker ? 1 : 0;
    row.price = trade.price;
    row.qty = trade.qty;
    row.flags = RowFlag.lastOfFrame | (trade.isEventTimeKnown ? 0 : RowFlag.eventTimeUnknown);
    this.#writer.append(row);
  }

  /** @param quote one bid and one ask. */
  writeQuote(updateId: number, quote: BookFrame): void {
    const row = this.#row;
    this.#startFrame(quote, updateId);
    const timeMark = quote.isEventTimeKnown ? 0 : RowFlag.eventTimeUnknown;
    for (let side = 0; side < 2; side++) {
      row.kind = side === 0 ? RowKind.quoteBid : RowKind.quoteAsk;
      row.side = side;
      row.price = quote.prices[side];
      row.qty = quote.qtys[side];
      row.flags = timeMark | (side === 1 ? RowFlag.lastOfFrame : 0);
      this.#writer.append(row);
    }
  }

  #startFrame(times: { eventTime: number; receiveTime: number }, sequence: number): void {
    const row = this.#row;
    row.eventTime = times.eventTime;
    row.receiveTime = times.receiveTime;
    row.side = 0;
    row.price = 0;
    row.qty = 0;
    row.sequence = sequence;
  }

  #levels(book: BookFrame, kind: RowKind, marks: number): void {
    const row = this.#row;
    const { prices, qtys, bids } = book;
    const flags = marks | (book.isEventTimeKnown ? 0 : RowFlag.eventTimeUnknown);
    row.kind = kind;
    for (let i = 0; i < prices.length; i++) {
      row.side = i < bids ? 0 : 1;
      row.price = prices[i];
      row.qty = qtys[i];
      row.flags = i === prices.length - 1 ? flags | RowFlag.lastOfFrame : flags;
      this.#writer.append(row);
    }
  }

  #times(frame: FrameClock): { eventTime: number; isEventTimeKnown: boolean; receiveTime: number } {
    const receiveTime = receiveNs(frame, this.#startSeconds);
    if (frame.eventMicros === undefined) return { eventTime: receiveTime, isEventTimeKnown: false, receiveTime };
    return { eventTime: eventNs(frame.eventMicros, this.#startSeconds), isEventTimeKnown: true, receiveTime };
  }

  #numbers(level: BinanceLevel): { price: number; qty: number } | LineFault {
    const price = readTicks(level[0], this.#grids);
    if (typeof price !== "number") return price;
    const qty = readLots(level[1], this.#grids);
    return typeof qty === "number" ? { price, qty } : qty;
  }
}
