import type { PeriodOf } from "../../core/bar-interval.ts";

export interface SeriesTraits {
  readonly periodOf: PeriodOf;
  /** Where its hours are known: a longer bar shows from then on, and not only after the night or the weekend. */
  readonly lastCloseBy?: ((endMs: number) => number) | undefined;
  /** Whether it has splits, dividends or rolls. */
  readonly isAdjusted: boolean;
}
