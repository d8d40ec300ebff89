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
