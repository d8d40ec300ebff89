import { join } from "node:path";
import { expect, test } from "vitest";

import type { SeriesTerms } from "../../src/data/bar-types.ts";
import { type Bars, openBars } from "../../src/data/bars.ts";
import { resample } from "../../src/data/series/resample.ts";
import { cli, closesOf, daysCsv, fileOf, rowsOf, scratch, weekday } from "./files.ts";

const [RAW, SPLIT, ADJUSTED] = [
  [400, 100, 99],
  [100, 100, 99],
  [99, 99, 99],
];
const FOUR = { timeMs: Date.parse(weekday(1)), split: 4, dividend: 0 };
const PAID = { timeMs: Date.parse(weekday(2)), split: 1, dividend: 1 };
const VANTAGE = { adjusted_close: ADJUSTED, dividend_amount: [0, 0, 1], split_coefficient: [1, 4, 1] };
const YFINANCE = { Dividends: [0, 0, 1], "Stock Splits": [0, 4, 0] };
const STATED = { splits: { [weekday(1)]: 4 }, dividends: { [weekday(2)]: 1 } };

const open = (text: string, terms: SeriesTerms = {}, name?: string): Promise<Bars> =>
  openBars(fileOf(text, name), { termsOf: () => terms });
const defectsOf = ({ defects }: Bars): string =>
  defects.map(({ kind, count, firstLine }) => `${count} ${kind} at ${firstLine}`).join(", ");

test.each<[string, string, SeriesTerms, number[], object[] | undefined, string?]>([
  ["Alpha Vantage", daysCsv(RAW, VANTAGE), {}, RAW, [FOUR, PAID]],
  [
    "Tiingo",
    daysCsv(RAW, { adjClose: ADJUSTED, adjOpen: ADJUSTED, divCash: [0, 0, 1], splitFactor: [1, 4, 1] }),
    {},
    RAW,
    [FOUR, PAID],
  ],
  ["sparse columns", daysCsv(RAW, { split: ["", "4:1"], dividend: ["", "", 1] }), {}, RAW, [FOUR, PAID]],
  ["yfinance", daysCsv(ADJUSTED, YFINANCE), {}, ADJUSTED, []],
  ["yfinance without auto_adjust", daysCsv(SPLIT, { "Adj Close": ADJUSTED, ...YFINANCE }), {}, SPLIT, [PAID]],
  ["raw prices under yfinance's header", daysCsv(RAW, YFINANCE), {}, RAW, [FOUR, PAID]],
  ["split prices under a raw header", daysCsv(SPLIT, VANTAGE), {}, SPLIT, [PAID]],
  ["an inverted ratio", daysCsv(RAW, { split: [1, 0.25, 1] }), {}, RAW, [FOUR], "1 action at 3"],
  ["Yahoo", daysCsv(SPLIT, { "Adj Close": ADJUSTED }), {}, ADJUSTED, undefined],
  ["stated events", daysCsv(RAW), STATED, RAW, [FOUR, PAID]],
  ["events in both places", daysCsv(RAW, VANTAGE), STATED, RAW, [FOUR, PAID]],
  [
    "events stated for adjusted prices",
    daysCsv(SPLIT, { "Adj Close": ADJUSTED }),
    STATED,
    ADJUSTED,
    [],
    "2 action at 3",
  ],
  ["stated prices", daysCsv(SPLIT, YFINANCE), { prices: "splitAdjusted" }, SPLIT, [PAID]],
  ["an ex-date without a row", daysCsv(RAW, VANTAGE), { badDays: [weekday(1)] }, [400, 99], [{ ...PAID, split: 4 }]],
  ["stated days", daysCsv(RAW), { firstDay: weekday(1), lastDay: weekday(1) }, [100], undefined],
])("applies splits and dividends once: %s", async (...[, text, terms, closes, actions, defects = ""]) => {
  const bars = await open(text, terms);
  expect([closesOf(bars), bars.actions, defectsOf(bars)]).toEqual([closes, actions, defects]);
});

test.each(["parquet", "csv"])("splits and dividends survive in a %s file", async (format) => {
  const out = join(scratch(), `out.${format}`);
  await cli("data", "export", fileOf(daysCsv(RAW, VANTAGE)), "--out", out);
  expect(await openBars(out)).toMatchObject({ actions: [FOUR, PAID], defects: [] });
});

test("a week with a split and a dividend is in the shares of its end", async () => {
  const weeks = resample(await open(daysCsv(RAW, VANTAGE)), { interval: "1w" });
  expect(rowsOf(weeks)).toEqual([[weeks.firstMs, 99, 99, 99, 99, 6 * 900]]);
  expect(weeks.actions).toEqual([{ timeMs: weeks.firstMs, split: 4, dividend: 1 }]);
});

test.each<[(number | string)[], string, string?]>([
  [[100, 101, 52, 51, 510], "2 jump at 4"],
  [[150, 150, 101, 100], "1 jump at 4"],
  [[157, 158, 1.57, 158], "1 spike at 4"],
  [[157, 158, "158,159,1.57,157", 158], "1 spike at 4"],
  [[157, 158, 1.57, 1.58, 157], "2 unit at 4"],
  [[100, 100, 75, 76], ""],
  [[100, "100,100,45,50", 51], ""],
  [[119, 60, 30, 1, 0.01], "", "LUNAUSDT.csv"],
  [[20, 18, "18,18,-40,-37", "-14,14,-17,10", 13], "2 negative at 4"],
  [[0.5, 0.25, 0, -0.5, -1, -0.75], "4 negative at 4"],
  [[20, 21, 0, -1, 20, "20,21,0,21", -999, 21], "4 impossible at 4"],
  [[20, 21, -20.5, 21], "1 impossible at 4"],
])("finds in %j: %s", async (prices, defects, name) => {
  expect(defectsOf(await open(daysCsv(prices), {}, name))).toBe(defects);
});

test.each<SeriesTerms>([{ realJumps: [weekday(1)] }, { splits: STATED.splits }, { badDays: [weekday(0)] }])(
  "%j settles a jump",
  async (terms) => {
    expect((await open(daysCsv(RAW))).defects[0].sentence).toMatch(
      /line 3 of .*a.csv: on 2024-01-02.* split of 4 for 1/,
    );
    expect((await open(daysCsv(RAW), terms)).defects).toEqual([]);
  },
);

test.each([
  [[133.520004, 128.889999], "0.01"],
  [[133.52, 128.89].map((price) => Math.fround(price)), "0.01"],
  [[119, 0.00000112], "0.00000001"],
  [[0.000764, 100_000], "0.000001"],
  [[1.10001, 1.09999], "0.00001"],
  [[100 / 3, 100 / 7], "0.0000001"],
])("the tick of %j is %s", async (prices, tick) => {
  expect((await openBars(fileOf(daysCsv(prices)))).tick).toBe(tick);
});

test.each([
  ["-05:00", "-04:00", "America/New_York"],
  ["+01:00", "+02:00", "Europe/Berlin"],
  ["+00:00", "+01:00", "Europe/London"],
  ["+05:30", "+05:30", "Asia/Kolkata"],
  ["+00:00", "+00:00", undefined],
])("offsets of %s and %s are %s, whose days are chosen by date", async (winter, summer, timeZone) => {
  const days = [`01-02 00:00:00${winter}`, `01-03 00:00:00${winter}`, `07-01 00:00:00${summer}`];
  const path = fileOf(["Date,Close", ...days.map((day, i) => `2024-${day},${10 + i}`)].join("\n"));
  const bars = await openBars(path, { fromMs: Date.parse("2024-01-03"), toMs: Date.parse("2024-07-01") });
  expect([bars.timeZone, closesOf(bars)]).toEqual([timeZone, [11]]);
});
