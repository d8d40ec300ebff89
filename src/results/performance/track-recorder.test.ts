import { expect, test } from "vitest";

import { DAY_MS } from "../../core/bar-interval.ts";
import { dailyRecord, DETAILS, fillOn, START_MS } from "../../testing/track-records.ts";
import { performanceOf } from "./performance.ts";
import { CURVE_POINTS_MAX, TrackRecorder } from "./track-recorder.ts";

const SETUP = { currency: "USD", startingCash: 100, startMs: START_MS };

test("a thinned curve keeps its ends and a drawdown of a single mark", () => {
  const recorder = new TrackRecorder(SETUP);
  for (let minute = 1; minute <= 50_001; minute++)
    recorder.mark(START_MS + minute * 60_000, minute === 777 ? 50 : 100, minute);
  const record = recorder.finish(DETAILS);
  const { price, drawdown } = record.curve;
  expect(price.length).toBeLessThan(CURVE_POINTS_MAX);
  expect([price[0], price.at(-1), Math.min(...drawdown)]).toEqual([1, 50_001, -0.5]);
  expect(performanceOf(record)).toMatchObject({ maxDrawdown: -0.5, volatility: 0, sharpe: null });
});

test.each([
  [365, [100, 101, 101, 101, 104, 105]],
  [252, [100, 101, 104, 105]],
])("with %i days a year, a gap of two days gives the closes %j", (periodsPerYear, closes) => {
  const recorder = new TrackRecorder({ ...SETUP, calendar: { periodsPerYear } });
  for (const day of [1, 4, 5]) recorder.mark(START_MS + day * DAY_MS, 100 + day, 1);
  expect(recorder.finish(DETAILS).daily.equity).toEqual(closes);
});

test("a reversal splits its fee, and funding goes to the trade that was open", () => {
  const recorder = new TrackRecorder(SETUP);
  recorder.fill(fillOn(0, 1, 100, 1));
  recorder.charge({ kind: "funding", agent: "ann", instrument: "ACME", amount: 2 });
  recorder.fill(fillOn(1, -4, 110, 4));
  recorder.charge({ kind: "model", agent: "ann", amount: 5 });
  recorder.mark(START_MS + 2 * DAY_MS, 113, 105);
  expect(recorder.finish(DETAILS)).toMatchObject({
    trades: [{ side: "long", qty: 1, fees: 2, funding: 2, profit: 6 }],
    openTrades: [{ side: "short", qty: 3, fees: 3, profit: 12 }],
    overheads: new Map([["ann", 5]]),
  });
});

test("rounding neither keeps a trade open nor makes it a win", () => {
  const record = dailyRecord([100, 100], [fillOn(0, 0.3, 7), fillOn(0, -0.1, 7), fillOn(0, -0.2, 7)]);
  expect(record).toMatchObject({ trades: [{ profit: 0 }], openTrades: [] });
});

test("a tiny position left by reversing a huge one can be closed", () => {
  const record = dailyRecord([100, 100], [fillOn(0, 5_000.1, 7), fillOn(0, -5_000.10001, 7), fillOn(0, 0.00001, 7)]);
  expect([record.trades.length, record.openTrades.length]).toEqual([2, 0]);
});

test("fills come back as they were given, and an unknown cost stays unknown", () => {
  const fills = [{ ...fillOn(0, 2, 7.5, 0.25), spread: -1, slippage: 0, impact: 3 }, fillOn(1, -2, 8)];
  expect(dailyRecord([100, 100, 100], fills).fills).toEqual(fills);
});

test("fills and trades that waited in a file give the same record", () => {
  const recordOf = (rowsInMemory?: number) => {
    const recorder = new TrackRecorder({ ...SETUP, rowsInMemory });
    for (let day = 1; day <= 21; day++) recorder.fill(fillOn(day, (-1) ** day, 100 + day, 0.1));
    recorder.mark(START_MS + 22 * DAY_MS, 100, 100);
    return recorder.finish(DETAILS);
  };
  expect(recordOf(4).trades).toHaveLength(10);
  expect(recordOf(4)).toStrictEqual(recordOf(undefined));
});
