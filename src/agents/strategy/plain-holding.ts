export interface PlainHolding {
  /** Negative when short. */
  readonly qty: number;
  /** The average, without fees; 0 when flat. */
  readonly entryPrice: number;
  /** At the last close, in the account's currency; negative when short. */
  readonly value: number;
  /** The stop and the take-profit that the price would meet first. */
  readonly stopPrice: number | undefined;
  readonly profitPrice: number | undefined;
  /** How much of it has a stop. It is never negative. */
  readonly stopQty: number;
  /** At the last close, as a fraction of the entry, after the taker's fee on both sides; 0 when flat. */
  readonly gain: number;
  /** The start of the bar in which it was opened, or of the next after an entry at the close. This and the remaining fields are kept for strategies only. */
  readonly entryMs: number | undefined;
  /** The bars that have closed since. */
  readonly barsHeld: number;
  /** How many orders have added to it, the first included. */
  readonly entries: number;
  /** The highest high of those bars, or the lowest low when short. */
  readonly bestPrice: number | undefined;
  /** Of its first entry. */
  readonly tag: string | undefined;
}
