// Whether a strategy's orders grow with its equity. Its own code may compute any size, so only a run with more cash can tell.
import type { GivenSettings } from "../settings.ts";

/** The first days with a profit or a loss are compared: this share of them, and at least so many. */
const COMPARED = { share: 0.05, daysMin: 5 };
/** Lots and minimum fees keep a run from doubling exactly. */
const ROUNDING = 0.05;

interface Days {
  readonly equity: ArrayLike<number>;
  readonly cashGrowth?: ArrayLike<number> | undefined;
}

export function withDoubledCash({
  cash,
  byVenue,
}: Pick<GivenSettings, "cash" | "byVenue">): Pick<GivenSettings, "cash" | "byVenue"> {
  const venues = Object.entries(byVenue ?? {}).map(
    ([name, own]) => [name, own.cash === undefined ? own : { ...own, cash: 2 * own.cash }] as const,
  );
  return { ...(cash !== undefined && { cash: 2 * cash }), ...(byVenue && { byVenue: Object.fromEntries(venues) }) };
}

/** The day up to which the run with doubled cash is needed. 0 if the strategy never gained or lost. */
export function lastComparedDay(run: Days): number {
  const days = Array.from({ length: run.equity.length - 1 }, (_, at) => at + 1);
  const active = days.filter((day) => Math.abs(tradingProfit(run, day)) > 1e-9 * run.equity[0]);
  return active.slice(0, Math.max(COMPARED.daysMin, Math.ceil(COMPARED.share * active.length))).at(-1) ?? 0;
}

/** @returns 1 for sizes that are a share of the equity, 0 for fixed quantities, values and risks, and between them for a mix */
export function equityShareOf(run: Days, doubled: Days): number {
  const lastDay = Math.min(lastComparedDay(run), doubled.equity.length - 1);
  let products = 0;
  let squares = 0;
  for (let day = 1; day <= lastDay; day++) {
    products += tradingProfit(run, day) * tradingProfit(doubled, day);
    squares += tradingProfit(run, day) ** 2;
  }
  const share = squares === 0 ? 1 : products / squares - 1;
  if (share < ROUNDING) return 0;
  return share > 1 - ROUNDING ? 1 : share;
}

/** A day's profit beyond the interest that the whole equity would have earned in cash. */
export function tradingProfit(run: Days, day: number): number {
  return run.equity[day] - run.equity[day - 1] * cashGrowthOn(run, day);
}

export function cashGrowthOn({ cashGrowth }: Days, day: number): number {
  return cashGrowth === undefined ? 1 : cashGrowth[day] / cashGrowth[day - 1];
}
