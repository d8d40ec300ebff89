import { ratio } from "../../../core/statistics/descriptive.ts";

/** Win rate: winning trades / closed trades, after costs. A break-even trade is not a win. quantstats counts days instead. */
export function winRate(profits: readonly number[]): number | null {
  return ratio(profits.filter((profit) => profit > 0).length, profits.length);
}
