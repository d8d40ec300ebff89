import type { PeriodOf } from "../../core/bar-interval.ts";
import type { TradingDays } from "../../core/trading-days.ts";

export interface SeriesTraits {
  readonly periodOf: PeriodOf;
  /** Where its hours are known: a longer bar shows from then on, and not only after the night or the weekend. */
  readonly lastCloseBy?: ((endMs: number) => number) | undefined;
  /** Whether it has splits, dividends or rolls. */
  readonly isAdjusted: boolean;
  /** The zone in which a table shows the market's times. UTC if left out. */
  readonly timeZone?: string | undefined;
  /** The days that give the market's bars their dates. Those of UTC if left out. */
  readonly days?: TradingDays | undefined;
  /** In a backtest: the opening of the market's last row, if its data ends while that of others goes on. */
  readonly delistedMs?: number | undefined;
}
