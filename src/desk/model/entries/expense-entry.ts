/** What an agent pays outside of any venue, such as for a language model. */
export interface Expense {
  /** The desk's day that it counts against. */
  readonly day: number;
  /** In millionths of the reporting asset: one request often costs less than the asset's smallest unit. */
  readonly millionths: number;
  readonly tokens: number;
}

/** An agent's expenses so far. */
export interface ExpenseEntry {
  readonly kind: "expensesKept";
  readonly agent: number;
  readonly totalMillionths: number;
  readonly lastDay: Expense;
}
