/** How a strategy's orders have fared, in a checkpoint; in between it follows from the entries of orders and fills. */
export interface ScoreEntry {
  readonly kind: "scoreKept";
  readonly strategy: string;
  readonly score: StrategyScore;
}

/** How a strategy's orders have fared. Its own orders count when they are done, and all its fills at once. */
export interface StrategyScore {
  readonly orders: number;
  readonly rejected: number;
  readonly orderedLots: number;
  readonly filledLots: number;
  readonly fills: number;
  /**
   * The cost of fills beyond the mid at the decision, over that mid; in half ticks times lots. Negative where they were
   * better.
   */
  readonly paidBeyond: number;
  readonly valueAtMid: number;
}
