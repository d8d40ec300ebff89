import { ratio, sum } from "../../../core/statistics/descriptive.ts";

/** The mean profit of the trades that won, after costs. Undefined without a win. */
export function meanWin(profits: readonly number[]): number | null {
  const wins = profits.filter((profit) => profit > 0);
  return ratio(sum(wins), wins.length);
}

/** The mean profit of the trades that lost, which is negative. Undefined without a loss. */
export function meanLoss(profits: readonly number[]): number | null {
  const losses = profits.filter((profit) => profit < 0);
  return ratio(sum(losses), losses.length);
}

/** The most losses in a row. A break-even trade is no loss, and ends a streak. */
export function longestLosingStreak(profits: readonly number[]): number {
  let longest = 0;
  let streak = 0;
  for (const profit of profits) {
    streak = profit < 0 ? streak + 1 : 0;
    longest = Math.max(longest, streak);
  }
  return longest;
}
