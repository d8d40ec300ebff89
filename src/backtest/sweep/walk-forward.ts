import { mean } from "../../core/statistics/descriptive.ts";
import { type Performance, performanceOf, periodsPerYear } from "../../results/performance/performance.ts";
import { cagr } from "../../results/performance/statistics/cagr.ts";
import { calmar } from "../../results/performance/statistics/calmar.ts";
import { compound, returnsOf } from "../../results/performance/statistics/returns.ts";
import { sharpe } from "../../results/performance/statistics/sharpe.ts";
import { sortino } from "../../results/performance/statistics/sortino.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import { TrackRecorder } from "../../results/performance/track-recorder.ts";
import { parametersText, type Value } from "./space.ts";
import { UserError } from "../../core/errors.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { Bars } from "../../data/bar-types.ts";
import { BarCursor } from "../engine/bar-cursor.ts";
import { excessReturnsOf } from "../../results/performance/statistics/risk-free.ts";
import { benchmarkPerformanceOf } from "../../results/performance/benchmark-performance.ts";
import { cashGrowthOn, tradingProfit } from "./equity-share.ts";
import type { Scored } from "./ranking.ts";
import type { WalkedRecord } from "./walked-record.ts";

/** What rounding leaves of a closed position, in money. */
const CRUMBS = 1e-6;

/** What a sweep can maximise, computed from daily returns and their excess over cash. Only the order of the scores matters. */
const OBJECTIVES = {
  sharpe: (_, excess) => sharpe(excess, 1),
  sortino: (_, excess) => sortino(excess, 1),
  calmar: (returns) => {
    let [ofPeak, maxDrawdown] = [1, 0];
    for (const each of returns) {
      ofPeak = Math.min(1, ofPeak * (1 + each));
      maxDrawdown = Math.min(maxDrawdown, ofPeak - 1);
    }
    return calmar({ cagr: cagr({ totalReturn: compound(returns), days: returns.length }), maxDrawdown });
  },
  totalReturn: compound,
} satisfies Partial<
  Record<keyof Performance, (returns: readonly number[], excess: readonly number[]) => number | null>
>;
export type Objective = keyof typeof OBJECTIVES;

/** In trading days. */
export interface Windows {
  readonly trainDays: number;
  readonly testDays: number;
}

/** The variant that was best in a training window, and its run over all the data. */
export interface Choice {
  readonly parameters: Readonly<Record<string, Value>>;
  readonly record: WalkedRecord;
  /** How far its sizes follow the equity, from 0 for fixed ones to 1. */
  readonly equityShare: number;
}

export interface Fold extends Pick<Choice, "parameters"> {
  /** The test window. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly inSampleSharpe: number | null;
  readonly sharpe: number | null;
  readonly totalReturn: number;
}

export interface WalkForward extends Windows, Pick<Performance, "sharpe" | "totalReturn" | "cagr" | "maxDrawdown"> {
  /** Of buying and holding over the test windows. */
  readonly benchmarkReturn: number | null;
  /** The mean over the training windows. */
  readonly inSampleSharpe: number;
  readonly folds: readonly Fold[];
  /** The equity of the joined test windows. It has no trades. */
  readonly record: TrackRecord;
}

/** A run's score in each training window that it outlived. A run that is ruined later still competes until then. */
export function trainingScores(
  equity: Float64Array,
  objective: Objective,
  { trainDays, testDays }: Windows,
  cashGrowth?: Float64Array,
): Scored[] {
  const scores: Scored[] = [];
  for (let end = trainDays; end < equity.length - 1; end += testDays) {
    const closes = equity.subarray(end - trainDays, end + 1);
    const returns = returnsOf(closes);
    const excess = cashGrowth === undefined ? returns : excessReturnsOf(closes, cashGrowth.subarray(end - trainDays));
    scores.push({ score: OBJECTIVES[objective](returns, excess), totalReturn: compound(returns) });
  }
  return scores;
}

/**
 * Each variant runs once over all the data, so a limit on its drawdown also counts the days before it was chosen.
 * @throws {UserError} if that has stopped a chosen variant for good before its test window
 */
export function checkNoneStopped(choices: readonly Choice[], { trainDays, testDays }: Windows): void {
  for (const [index, { parameters, record }] of choices.entries()) {
    const { daily, fills, limitsBroken = 0 } = record;
    if (limitsBroken === 0) continue;
    const start = trainDays + index * testDays;
    const hasLaterFill = fills.some(({ timeMs }) => timeMs >= daily.timeMs[start]);
    const isHolding = [...exposureOf(record, start, 1).values()].some((value) => Math.abs(value) > CRUMBS);
    if (hasLaterFill || isHolding) continue;
    throw new UserError(
      `--walk-forward: a loss limit has stopped ${parametersText(parameters)} for good before it was chosen for ${timeText(daily.timeMs[start])}, so those days would test nothing: leave drawdownMax out, or give --limit drawdownMax=none`,
    );
  }
}

/**
 * Joins each choice's test window. Sizes that are a share of the equity are scaled from the variant's own equity to the
 * joined one, and fixed sizes are not. Moving from one variant's position to the next one's costs `costRate` of the difference.
 */
export function joinFolds(
  choices: readonly Choice[],
  windows: Windows,
  costRate: number,
  series: readonly Bars[] = [],
): WalkForward {
  const { trainDays, testDays } = windows;
  const [{ record: first }] = choices;
  const { currency, startingCash, calendar, name, mode, instrument } = first;
  const recorder = new TrackRecorder({
    currency,
    startingCash,
    calendar,
    cashRate: first.cashRate,
    startMs: first.daily.timeMs[trainDays],
    startPrice: first.daily.price[trainDays],
  });
  const periods = periodsPerYear(first);
  const folds: Fold[] = [];
  const pricesAt = series.length > 1 || first.daily.leadPrice !== undefined ? lastCloses(series) : undefined;
  let [balance, exposure] = [startingCash, new Map<string, number>()];
  for (const [index, { parameters, record, equityShare }] of choices.entries()) {
    if (balance <= 0) break;
    const { timeMs, equity, price, cashGrowth } = record.daily;
    const start = trainDays + index * testDays;
    const end = Math.min(start + testDays, equity.length - 1);
    const scaleAt = (amount: number): number => 1 + equityShare * (amount / equity[start] - 1);
    const traded = [balance];
    balance -= costRate * distance(exposureOf(record, start, scaleAt(balance), pricesAt), exposure);
    const scale = scaleAt(balance);
    for (let day = start + 1; day <= end && balance > 0; day++) {
      balance = balance * cashGrowthOn(record.daily, day) + scale * tradingProfit(record.daily, day);
      traded.push(balance);
      recorder.mark(timeMs[day], balance, price[day]);
    }
    exposure = exposureOf(record, end, scale, pricesAt);
    folds.push({
      fromMs: timeMs[start],
      toMs: timeMs[end],
      parameters,
      inSampleSharpe: sharpe(
        excessReturnsOf(equity.slice(start - trainDays, start + 1), cashGrowth?.slice(start - trainDays, start + 1)),
        periods,
      ),
      sharpe: sharpe(excessReturnsOf(traded, cashGrowth?.slice(start, end + 1)), periods),
      totalReturn: balance / traded[0] - 1,
    });
  }
  const record = recorder.finish({ name, mode, instrument });
  const { sharpe: outOfSample, totalReturn, cagr: growth, maxDrawdown } = performanceOf(record);
  const benchmarkReturn = benchmarkPerformanceOf(record).totalReturn;
  const inSampleSharpe = mean(folds.map((fold) => fold.inSampleSharpe ?? 0));
  const figures = { totalReturn, cagr: growth, maxDrawdown, sharpe: outOfSample, benchmarkReturn };
  return { ...figures, inSampleSharpe, ...windows, folds, record };
}

type BySymbol = ReadonlyMap<string, number>;

/**
 * The positions at the end of a day, in money and times `scale`. A single instrument is its own benchmark. The members of a swarm
 * do not net their orders, so each has its own positions.
 */
function exposureOf(
  { fills, daily, members }: WalkedRecord,
  day: number,
  scale: number,
  pricesAt?: (timeMs: number) => BySymbol,
): Map<string, number> {
  const prices = pricesAt?.(daily.timeMs[day]);
  const exposure = new Map<string, number>();
  const pointValues = new Map<string, number>();
  for (const { timeMs, agent, instrument, side, qty, splitFactor = 1, pointValue = 1 } of fills) {
    if (timeMs >= daily.timeMs[day]) continue;
    const position = members === undefined ? instrument : `${agent} ${instrument}`;
    pointValues.set(position, pointValue);
    const value = scale * (qty / splitFactor) * (prices?.get(instrument) ?? daily.price[day]);
    exposure.set(position, (exposure.get(position) ?? 0) + (side === "buy" ? value : -value));
  }
  return new Map(Array.from(exposure, ([position, value]) => [position, value * (pointValues.get(position) ?? 1)]));
}

function distance(one: BySymbol, other: BySymbol): number {
  const symbols = [...new Set([...one.keys(), ...other.keys()])];
  return symbols.reduce((sum, symbol) => sum + Math.abs((one.get(symbol) ?? 0) - (other.get(symbol) ?? 0)), 0);
}

/** Of one share from before all splits, for times that never go back. */
function lastCloses(series: readonly Bars[]): (timeMs: number) => BySymbol {
  const cursors = series.map((bars) => new BarCursor(bars, -Infinity));
  const closes = new Map<string, number>();
  return (timeMs) => {
    for (const [at, cursor] of cursors.entries())
      for (; cursor.openMs < timeMs; cursor.next()) closes.set(series[at].symbol, cursor.chunk.close[cursor.row]);
    return new Map(
      series.map(({ symbol, firstMs, actions = [] }) => {
        const splits = actions.filter((action) => action.timeMs >= firstMs && action.timeMs < timeMs);
        return [symbol, splits.reduce((price, { split }) => price * split, closes.get(symbol) ?? 0)];
      }),
    );
  };
}
