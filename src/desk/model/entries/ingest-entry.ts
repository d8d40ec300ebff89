/** Numbers first … last, both included. */
export interface SequenceRange {
  readonly first: number;
  readonly last: number;
}

/** How far a market's trades have been passed on. */
export interface TradeMemory {
  /** The last number that was passed on or given up; 0 where there is none. */
  readonly sequence: number;
  /** Numbers up to there that have not come; each is passed on if it still does. */
  readonly missing: readonly SequenceRange[];
  /** For venues without trade sequence numbers: the trade ids since the previous entry. */
  readonly tradeIds: readonly string[];
}

/**
 * A market's ingest state, so that the next epoch neither repeats nor skips a trade. It is journaled before any entry
 * that results from those trades.
 */
export interface IngestEntry extends TradeMemory {
  readonly kind: "marketIngested";
  readonly market: number;
}
