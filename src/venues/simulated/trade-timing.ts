import { type RecordingChunk, RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";

/** A trade is played at most this long before it was received, which bounds the harm of a damaged time. */
export const LATENESS_NS_MAX = 5e9;
/** A trade waits at most this long for the quote that shows it. */
const WAIT_NS_MAX = 250e6;
/** How far the estimated time of a row without a venue's time may be off. */
const ESTIMATE_ERROR_NS = 3e6;
/** The shortest transit is taken over one to two such periods, so that it follows a drifting clock. */
const TRANSIT_PERIOD_NS = 10e9;

/**
 * Matches trades with the book updates that show their effect, which the recorder receives on other streams. A trade
 * played after its update would shorten the queue twice; one played long before it would find an outdated book.
 * Cursors run ahead over the rows, so the cost is linear.
 */
export class TradeTiming {
  readonly #rows: RecordingChunk;
  /** Every trade before this row has been played. */
  #cursor = 0;
  #quoteCursor = 0;
  /** Shortest time from the venue's clock to the recorder's, in this period and the one before. */
  #transitNs = Infinity;
  #earlierTransitNs = Infinity;
  #periodEndNs = -Infinity;

  constructor(rows: RecordingChunk) {
    this.#rows = rows;
  }

  /** The row of the first trade that has not been played; -1 without one. */
  get next(): number {
    const { rows, kind } = this.#rows;
    while (this.#cursor < rows && kind[this.#cursor] !== RowKind.trade) this.#cursor++;
    return this.#cursor < rows ? this.#cursor : -1;
  }

  /** So many rows at the start have been dropped. */
  forget(rows: number): void {
    this.#cursor -= rows;
    this.#quoteCursor = Math.max(0, this.#quoteCursor - rows);
  }

  /** Marks the next trade as played. */
  advance(): void {
    this.#cursor++;
  }

  /** Whether a quote after `row` comes soon enough for a trade to wait for it. */
  mayWait(trade: number, row: number): boolean {
    const { rows, kind, receiveTime } = this.#rows;
    let quote = Math.max(this.#quoteCursor, row + 1);
    while (quote < rows && kind[quote] !== RowKind.quoteAsk) quote++;
    this.#quoteCursor = quote;
    return quote < rows && receiveTime[quote] - receiveTime[trade] <= WAIT_NS_MAX;
  }

  /** When a trade happened at the venue, relative to a book update. */
  order(trade: number, update: number): "before" | "tied" | "after" {
    const { eventTime, receiveTime, flags } = this.#rows;
    const nowNs = receiveTime[update];
    if (receiveTime[trade] - nowNs > LATENESS_NS_MAX) return "after";
    if (nowNs > this.#periodEndNs) {
      this.#periodEndNs = nowNs + TRANSIT_PERIOD_NS;
      this.#earlierTransitNs = this.#transitNs;
      this.#transitNs = Infinity;
    }
    if ((flags[trade] & RowFlag.eventTimeUnknown) !== 0) return "after";
    this.#transitNs = Math.min(this.#transitNs, receiveTime[trade] - eventTime[trade]);
    if ((flags[update] & RowFlag.eventTimeUnknown) !== 0) {
      const estimateNs = nowNs - Math.min(this.#transitNs, this.#earlierTransitNs);
      return eventTime[trade] <= estimateNs + ESTIMATE_ERROR_NS ? "tied" : "after";
    }
    this.#transitNs = Math.min(this.#transitNs, nowNs - eventTime[update]);
    if (eventTime[trade] === eventTime[update]) return "tied";
    return eventTime[trade] < eventTime[update] ? "before" : "after";
  }
}
