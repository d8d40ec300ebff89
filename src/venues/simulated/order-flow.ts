import type { Nanos } from "../../core/units.ts";
import type { FastBook } from "../../market/fast-book.ts";
import type { RecordView } from "../../model/record.ts";

/** Executes the command at the beginning of `words`, as if it had arrived at the venue just now. */
export type Execute = (words: Int32Array, doubles: Float64Array) => void;

/** The book methods that a flow uses. */
export type FlowBook = Pick<
  FastBook,
  | "rules"
  | "bestPriceTicks"
  | "levelLots"
  | "levelOrders"
  | "nextPriceTicks"
  | "orderCount"
  | "peek"
  | "position"
  | "tradeCount"
>;

/** Orders that reach a book without an agent or latency, such as recorded ones. */
export interface OrderFlow {
  /** When the next orders come; Infinity when there are no more. */
  readonly nextTimeNs: Nanos;
  /** Sends all orders that are due at `nowNs`. */
  emit(nowNs: Nanos, book: FlowBook, execute: Execute): void;
  /** Where the orders are those of a market elsewhere: takes in a message of its feed, as market-data.ts has them. */
  follow?(message: RecordView, book: FlowBook, execute: Execute): void;
}
