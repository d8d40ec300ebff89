/** What a closed trade has made by its host's books, which also make `trades.csv`. */
export interface TradeResult {
  /** It is larger with each trade of one agent in one market. */
  readonly id: number;
  /** The `tradeId` of the fill that has closed it. */
  readonly closedBy: string;
  /** After fees, funding and dividends. Left out if the trade is older than these books. */
  readonly net?: number | undefined;
  /** Positive if it was paid. */
  readonly funding: number;
  readonly dividends: number;
}
