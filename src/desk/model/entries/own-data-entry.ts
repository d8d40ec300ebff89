/** A value of the user's own data, with the time that it is about and the time from which it counts. */
export type SeriesRow = readonly [timeMs: number, knownMs: number, value: number];

/** The past closes that a strategy may ask about: the multiples of `gridMs` from `fromMs` to `nowMs`. */
export interface SeriesWindow {
  readonly fromMs: number;
  readonly gridMs: number;
  readonly nowMs: number;
}

/** A change to one column that an agent reads for one market. */
export interface OwnDataEntry {
  readonly kind: "ownDataKept";
  readonly agent: string;
  readonly name: string;
  readonly symbol: string;
  /** Rows to add. */
  readonly rows: readonly SeriesRow[];
  /** The series' past is settled from this time on: whatever comes later counts from its arrival. */
  readonly settledFromMs?: number;
  /** The rows that no close of this window needs are forgotten. */
  readonly thinnedTo?: SeriesWindow;
}
