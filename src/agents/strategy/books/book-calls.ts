import type { Market } from "../../market.ts";

export interface PlainLevel {
  readonly price: number;
  readonly qty: number;
}

/** What others offer in a market. While its data is lost, the prices are NaN and the lists are empty. */
export interface PlainBook {
  readonly bid: number;
  readonly ask: number;
  readonly mid: number;
  /** Best first, as many as `books.levels`. */
  readonly bids: readonly PlainLevel[];
  readonly asks: readonly PlainLevel[];
}

/** The orders that are to rest in a market. A side that is left out has none. */
export interface QuoteLadder {
  readonly bids?: readonly PlainLevel[];
  readonly asks?: readonly PlainLevel[];
  /** An order this near to its level keeps its place in the queue, such as "0.5bp" or "0.01%". By default it must be exact. */
  readonly tolerance?: string;
}

/** The calls of a strategy that exports `books`. */
export interface BookCalls {
  /**
   * A market's order book, without the desk's own orders.
   * @example const { bid, ask, mid } = agent.book(market);
   */
  book(market: Market | string): PlainBook;
  /**
   * States the post-only orders that are to rest in a market, in place of the last call's. They hold for ten seconds.
   * @returns false if nothing was stated: during the warm-up, or while a book is lost
   * @example agent.quote(market, { bids: [{ price: bid, qty: 0.01 }], asks: [{ price: ask, qty: 0.01 }] });
   */
  quote(market: Market | string, ladder: QuoteLadder): boolean;
}
