/** What a closed trade has made by its host's books, which also make `trades.csv`. */
export interface TradeResult {
  /** It is larger with each trade of one agent in one market. */
  readonly id: number;
  /** The `tradeId` of the fill that has closed it. */
  readonly closedBy: string;
  /**
   * After fees, funding and dividends. Left out if the trade is older than these books. A desk counts prices and fees in
   * the market's quote asset, and leaves their conversion to the reader.
   */
  readonly net?: number | undefined;
  /** In the account's currency; positive if it was paid. */
  readonly funding: number;
  readonly dividends: number;
}
