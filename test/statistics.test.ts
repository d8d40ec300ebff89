import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { DAY_MS } from "../src/core/bar-interval.ts";
import { deviation } from "../src/core/statistics/descriptive.ts";
import { resultsByPeriod } from "../src/results/performance/breakdown.ts";
import { resultsOf } from "../src/results/performance/results.ts";
import { bootstrapSharpe } from "../src/results/performance/statistics/bootstrap.ts";
import { circularShiftTest } from "../src/results/performance/statistics/circular-shift.ts";
import { deflatedSharpe, expectedBestSharpe } from "../src/results/performance/statistics/deflated-sharpe.ts";
import { expectancyRatio } from "../src/results/performance/statistics/expectancy.ts";
import { expectedShortfall } from "../src/results/performance/statistics/expected-shortfall.ts";
import { exposure } from "../src/results/performance/statistics/exposure.ts";
import { excessKurtosis } from "../src/results/performance/statistics/kurtosis.ts";
import { blockSums, overfittingProbability } from "../src/results/performance/statistics/overfitting.ts";
import {
  estimateSharpe,
  periodsNeeded,
  probabilisticSharpe,
} from "../src/results/performance/statistics/probabilistic-sharpe.ts";
import { profitFactor } from "../src/results/performance/statistics/profit-factor.ts";
import { returnsOf } from "../src/results/performance/statistics/returns.ts";
import { sharpe } from "../src/results/performance/statistics/sharpe.ts";
import { skew } from "../src/results/performance/statistics/skew.ts";
import { sortino } from "../src/results/performance/statistics/sortino.ts";
import { tailRatio } from "../src/results/performance/statistics/tail-ratio.ts";
import { turnover } from "../src/results/performance/statistics/turnover.ts";
import { valueAtRisk } from "../src/results/performance/statistics/value-at-risk.ts";
import { volatility } from "../src/results/performance/statistics/volatility.ts";
import type { TrackRecord } from "../src/results/performance/track-record.ts";
import { dailyRecord, fillOn, fillsFor, START_MS } from "../src/testing/track-records.ts";
import { describeWithRecording } from "./recordings.ts";

type Figures = Readonly<Record<string, unknown>>;

interface Fixtures {
  readonly series: readonly {
    name: string;
    equity: string[];
    trades: { profit: string }[];
    expected: Figures;
    expectedTrades?: Figures;
    monthlyReturns: Figures;
    worstDrawdowns: Figures[];
    exposure: number;
    turnoverPerYear: number;
  }[];
  readonly sweep: { deflatedSharpe: number; expectedMaximum: number; pbo: { blocks: number; value: number }[] };
  readonly criticism: { circularShift: { pValue: number } };
}

/** Matches to ten significant digits. */
function near(value: unknown): unknown {
  return typeof value === "number"
    ? expect.closeTo(value, -Math.log10(Math.max(1e-12, 1e-10 * Math.abs(value))))
    : value;
}

function allNear(figures: Figures, leftOut: readonly string[] = []): Figures {
  return Object.fromEntries(
    Object.entries(figures).flatMap(([name, value]) => (leftOut.includes(name) ? [] : [[name, near(value)]])),
  );
}

function figuresOf(record: TrackRecord): Figures {
  const { performance, returns, estimate } = resultsOf(record);
  return {
    ...performance,
    longestDrawdownDays: performance.maxDrawdownDays,
    omega: profitFactor(returns),
    valueAtRisk95: valueAtRisk(returns, 0.05),
    valueAtRisk99: valueAtRisk(returns, 0.01),
    expectedShortfall95: expectedShortfall(returns, 0.05),
    skew: skew(returns),
    excessKurtosis: excessKurtosis(returns),
    tailRatio: tailRatio(returns),
    probabilisticSharpeAbove0: estimate && probabilisticSharpe(estimate, 0),
    probabilisticSharpeAbove1: estimate && probabilisticSharpe(estimate, 1 / Math.sqrt(365)),
    expectancyRatio: expectancyRatio(record.trades.map(({ profit }) => profit)),
  };
}

const dayOf = (date: string): number => (Date.parse(date) - START_MS) / DAY_MS;
const dateOf = (closeMs: number | null): string | null =>
  closeMs === null ? null : new Date(closeMs - 1).toISOString().slice(0, 10);

test("ratios equal those in empyrical's tests", () => {
  const returns = [0.01, 0.1, -0.04, 0.02, 0.03, 0.02, 0.01, -0.1];
  expect([sharpe, sortino, volatility].map((ratio) => ratio(returns, 252))).toEqual(
    [1.72386139617, 2.60553125167, 0.91364653997].map(near),
  );
});

test("deflated Sharpe and track record length equal the examples of Bailey and López de Prado", () => {
  const daily = { sharpe: 2.5 / Math.sqrt(250), periods: 1_250, skew: -3, kurtosis: 10 };
  expect(deflatedSharpe(daily, { trials: 100, variance: 0.5 / 250 })).toEqual(near(0.900396834449));
  const monthly = { sharpe: 2 / Math.sqrt(12), periods: 0, skew: -0.72, kurtosis: 5.78 };
  expect(periodsNeeded(monthly, 1 / Math.sqrt(12)) / 12).toEqual(near(4.99125822388));
});

describeWithRecording("statistics", "statistics equal reference values to ten digits", (folder) => {
  const read = (file: string): string => readFileSync(join(folder, file), "utf8");
  const rowsOf = (file: string): string[][] =>
    read(file)
      .trim()
      .split("\n")
      .slice(1)
      .map((line) => line.split(","));
  const { series, sweep, criticism } = JSON.parse(read("expected.json")) as Fixtures;
  const days = rowsOf("btc-daily.csv");
  const [open, close, held, equity] = [1, 2, 3, 4].map((column) => days.map((row) => Number(row[column])));
  const fills = rowsOf("sma-trades.csv").flatMap(([entry, exit, qty, entryPrice, exitPrice, fees]) => [
    fillOn(dayOf(entry), Number(qty), Number(entryPrice)),
    fillOn(dayOf(exit), -Number(qty), Number(exitPrice), Number(fees)),
  ]);
  const last = held.lastIndexOf(0) + 1;
  fills.push(fillOn(last, Math.floor((1_000 * equity[last - 1]) / (open[last] * 1.0005)) / 1_000, open[last]));
  const sma = dailyRecord([10_000, ...equity], fills, [open[0], ...close]);
  const named = new Map([
    ["btc", dailyRecord(close)],
    ["sma-20-50", sma],
  ]);

  test.each(series)("the series $name", ({ name, equity: texts, trades, expected, expectedTrades }) => {
    const record =
      named.get(name) ?? dailyRecord(texts.map(Number), fillsFor(trades.map(({ profit }) => Number(profit))));
    const leftOut = ["longestDrawdownRecovered", "wins", "losses", "averageHoldingDays", "medianHoldingDays"];
    expect(figuresOf(record)).toMatchObject(allNear({ ...expected, ...expectedTrades }, leftOut));
  });

  test("months, worst drawdowns, exposure and turnover", () => {
    const [, expected] = series;
    const months = resultsByPeriod(sma, "month").map(({ name, totalReturn }) => [name, totalReturn]);
    expect(Object.fromEntries(months)).toEqual(allNear(expected.monthlyReturns));
    expect(
      sma.drawdowns.map(({ depth, peakMs, bottomMs, recoveredMs }) => ({
        depth,
        peak: dateOf(peakMs),
        bottom: dateOf(bottomMs),
        recovered: dateOf(recoveredMs),
      })),
    ).toEqual(expected.worstDrawdowns.map((each) => allNear(each, ["days"])));
    expect([exposure(sma), turnover(sma)]).toEqual([expected.exposure, expected.turnoverPerYear].map(near));
  });

  test("deflated Sharpe and overfitting of ten variants", () => {
    const rows = rowsOf("sweep-returns.csv");
    const variants = rows[0].slice(1).map((_, column) => rows.map((row) => Number(row[column + 1])));
    const estimates = variants
      .flatMap((returns) => estimateSharpe(returns) ?? [])
      .toSorted((a, b) => b.sharpe - a.sharpe);
    const spread = { trials: 10, variance: deviation(estimates.map((each) => each.sharpe)) ** 2 };
    expect(expectedBestSharpe(spread)).toEqual(near(sweep.expectedMaximum));
    expect(deflatedSharpe(estimates[0], spread)).toEqual(near(sweep.deflatedSharpe));
    for (const { blocks, value } of sweep.pbo)
      expect(overfittingProbability(variants.map((returns) => blockSums(returns, blocks)))).toEqual(near(value));
  });

  test("the criticism of a moving average crossover", () => {
    expect(circularShiftTest({ weights: held.slice(0, -1), returns: returnsOf(open) })).toEqual(
      near(criticism.circularShift.pValue),
    );
    const { findings, returns } = resultsOf(sma);
    const text = findings.map(({ sentence }) => sentence).join("\n");
    expect(text).toContain("+100.6% instead of +527.3%");
    expect(text).toMatch(/did as well in 18\.\d%/);
    // A real second run with doubled fees gives +511.2%.
    expect(text).toMatch(/Doubled fees would leave about \+51[01]\./);
    expect(bootstrapSharpe(returns, 365)?.map((end) => end.toFixed(1))).toEqual(["0.1", "1.7"]);
  });
});
