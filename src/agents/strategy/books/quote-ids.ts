/** Quotes are not saved, so they have a range of ids that no saved order can have. */
const FIRST_ID = 1_000_000_001;
const IDS = 1_000_000_000;

/** @param placed how many quotes this life of the strategy has placed before */
export function quoteIdAfter(placed: number): number {
  return FIRST_ID + (placed % IDS);
}

export function isQuoteId(orderId: number): boolean {
  return orderId >= FIRST_ID;
}
