// The main figures of a result, as numbers and as text.

/** The headline statistics. Rates are fractions, ratios are annualised, and null means undefined. */
export interface Performance {
  readonly totalReturn: number | null;
  readonly cagr: number | null;
  readonly volatility: number | null;
  readonly sharpe: number | null;
  readonly sortino: number | null;
  readonly calmar: number | null;
  /** Zero or negative. */
  readonly maxDrawdown: number;
  /** The longest time from a peak until it was regained, or until the end. */
  readonly maxDrawdownDays: number;
  /** Closed trades, from flat to flat. The legs of a hedged pair count as one. */
  readonly trades: number;
  readonly winRate: number | null;
  readonly profitFactor: number | null;
  /** In the record's currency, as are the fees. */
  readonly expectancy: number | null;
  readonly fees: number;
  /** The mean profit of the trades that won. Results of earlier releases lack it. */
  readonly meanWin?: number | null;
  /** The mean profit of the trades that lost, which is negative. Results of earlier releases lack it. */
  readonly meanLoss?: number | null;
  /** The most trades that lost in a row, in order of exit. Results of earlier releases lack it. */
  readonly longestLosingStreak?: number;
}

/** One figure of a result, as text. */
export interface Figure {
  readonly name: string;
  readonly value: string;
  /** The same figure of a rerun under the default loss limits of a desk, where they would change the result. */
  readonly limited?: string;
  /** The same figure of buying and holding, where it has one. */
  readonly held?: string;
  /** May be empty. */
  readonly remark: string;
}
