import { DAY_MS } from "../../core/bar-interval.ts";
import { ratio, sum } from "../../core/statistics/descriptive.ts";
import { cagr } from "./statistics/cagr.ts";
import { calmar } from "./statistics/calmar.ts";
import { expectancy } from "./statistics/expectancy.ts";
import { profitFactor } from "./statistics/profit-factor.ts";
import { returnsOf } from "./statistics/returns.ts";
import { sharpe } from "./statistics/sharpe.ts";
import { sortino } from "./statistics/sortino.ts";
import { volatility } from "./statistics/volatility.ts";
import { winRate } from "./statistics/win-rate.ts";
import { longestLosingStreak, meanLoss, meanWin } from "./statistics/wins-and-losses.ts";
import type { Performance } from "./figure-types.ts";
import type { TrackRecord } from "./track-record.ts";
import { excessReturnsOf } from "./statistics/risk-free.ts";
import { withPairsJoined } from "./hedged-trades.ts";

export type { Performance };

/** Computes the headline statistics, in time linear in days and trades. @param profits of the closed trades */
export function performanceOf(
  record: TrackRecord,
  profits: readonly number[] = withPairsJoined(record).trades.map(({ profit }) => profit),
): Performance {
  const returns = dailyReturns(record);
  const excess = record.daily.cashGrowth === undefined ? returns : excessReturns(record);
  const periods = periodsPerYear(record);
  const totalReturn = ratio(netProfit(record), record.startingCash);
  const growth = totalReturn === null || isRuined(record) ? null : cagr({ totalReturn, days: daysOf(record) });
  const maxDrawdown = record.drawdowns.at(0)?.depth ?? 0;
  return {
    totalReturn,
    cagr: growth,
    volatility: volatility(returns, periods),
    sharpe: sharpe(excess, periods),
    sortino: sortino(excess, periods),
    calmar: calmar({ cagr: growth, maxDrawdown }),
    maxDrawdown,
    maxDrawdownDays: record.longestDrawdownMs / DAY_MS,
    trades: profits.length,
    winRate: winRate(profits),
    profitFactor: profitFactor(profits),
    expectancy: expectancy(profits),
    fees: record.costs.fees,
    meanWin: meanWin(profits),
    meanLoss: meanLoss(profits),
    longestLosingStreak: longestLosingStreak(profits),
  };
}

/** Empty if the equity ever reached zero, or if the run lasted less than a day. */
export function dailyReturns(record: TrackRecord): number[] {
  return hasReturns(record) ? returnsOf(record.daily.equity) : [];
}

/** The daily returns less the risk-free rate. */
export function excessReturns(record: TrackRecord): number[] {
  return hasReturns(record) ? excessReturnsOf(record.daily.equity, record.daily.cashGrowth) : [];
}

function hasReturns(record: TrackRecord): boolean {
  return !isRuined(record) && daysOf(record) >= 1;
}

export function isRuined({ drawdowns }: TrackRecord): boolean {
  return drawdowns.length > 0 && drawdowns[0].depth <= -1;
}

export function netProfit({ daily, startingCash }: TrackRecord): number {
  return (daily.equity.at(-1) ?? startingCash) - startingCash;
}

/** The profit before costs and interest; 0 if it rounds to nothing. */
export function grossProfit(record: TrackRecord): number {
  return unlessNothing(netProfit(record) + sum(Object.values(record.costs)) - (record.interest ?? 0), record);
}

/** 0 for less than half a cent, of which a share would be absurd. An account of a few coins counts finer. */
export function unlessNothing(amount: number, { startingCash }: Pick<TrackRecord, "startingCash">): number {
  const least = startingCash >= 100 ? 0.005 : 5e-7 * startingCash;
  return Math.abs(amount) < least ? 0 : amount;
}

export function daysOf({ startMs, endMs }: TrackRecord): number {
  return (endMs - startMs) / DAY_MS;
}

export function periodsPerYear({ calendar }: Pick<TrackRecord, "calendar">): number {
  return calendar?.periodsPerYear ?? 365;
}
