/** One text of the user's own data. Times are in milliseconds since 1970 UTC. */
export interface TextRow {
  /** The time that the row bears. */
  readonly timeMs: number;
  /** The time from which it counts by its file's rule. */
  readonly dueMs: number;
  /** When it reached a desk, if that was later. */
  readonly arrivalMs?: number;
  readonly text: string;
}

/** A change to one column of text that an agent reads for one market. */
export interface OwnTextsEntry {
  readonly kind: "ownTextsKept";
  readonly agent: string;
  readonly name: string;
  readonly symbol: string;
  /** Rows to add. */
  readonly rows: readonly TextRow[];
  /** The column's past is settled: whatever comes later counts from its arrival. */
  readonly isSettled?: true;
  /** So many of the oldest rows are forgotten. */
  readonly forgets?: number;
  /** Rows that were due by this time are no news, since the desk may have forgotten them. */
  readonly horizonMs?: number;
}
