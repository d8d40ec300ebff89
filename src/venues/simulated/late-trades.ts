import { type RecordingChunk, RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";

/** A trade is played at most this long before it was received, which bounds the harm of a damaged time. */
const LATENESS_NS_MAX = 5e9;
/** How far the estimated time of a row without a venue's time may be off. */
const ESTIMATE_ERROR_NS = 3e6;
/** The shortest transit is taken over one to two such periods, so that it follows a drifting clock. */
const TRANSIT_PERIOD_NS = 10e9;

/**
 * Finds trades that reached the recorder after the book update that shows their effect. Played in that order, they
 * would shorten the queue twice. One cursor runs ahead over the rows, so the cost is linear.
 */
export class LateTrades {
  readonly #rows: RecordingChunk;
  /** Every trade before this row has been played. */
  #cursor = 0;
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

  /** Marks a trade as played. @returns false if it was already */
  claim(trade: number): boolean {
    if (trade < this.#cursor) return false;
    this.#cursor = trade + 1;
    return true;
  }

  /** When a trade happened at the venue, relative to a book update that was received before it. */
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
