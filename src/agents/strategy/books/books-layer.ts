import type { Nanos } from "../../../core/units.ts";
import type { Market } from "../../market.ts";
import type { WorkingOrders } from "../working-orders.ts";
import type { PlainBook } from "./book-calls.ts";
import type { Ladder } from "./ladder.ts";

/** What the strategy layer adds to a strategy that exports `books`. */
export interface BooksLayer {
  /** Undefined if it wants each change. */
  readonly everyNs: Nanos | undefined;
  /** A market whose book has no current data, or an empty side. */
  readonly lostBook: Market | undefined;
  readonly quotes: {
    readonly working: WorkingOrders;
    /** @throws {TypeError} if the market is the hedge of another */
    state(market: Market, ladder: Ladder): void;
    onTooSmall(market: Market): void;
  };
  /** @throws {TypeError} if it is not one of the strategy's markets */
  book(market: Market): PlainBook;
  /** Undefined while there is no book. */
  midOf(market: Market): number | undefined;
  trades(market: Market): boolean;
}
