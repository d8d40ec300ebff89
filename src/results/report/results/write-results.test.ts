import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { RunsFolder } from "../../../testing/recorded-run.ts";
import { dailyRecord, fillOn, fillsFor } from "../../../testing/track-records.ts";
import { performanceOf } from "../../performance/performance.ts";
import type { TrackFill, TrackRecord } from "../../performance/track-record.ts";
import { resultsText } from "./results-text.ts";
import { writeResults } from "./write-results.ts";

function written(record: TrackRecord): Record<"text" | "page" | "trades" | "equity", string> {
  using folder = new RunsFolder();
  const text = resultsText(writeResults(folder.path, record));
  const [page, trades, equity] = ["report.html", "trades.csv", "equity.csv"].map((file) =>
    readFileSync(join(folder.path, file), "utf8"),
  );
  return { text, page, trades, equity };
}

test("the CSV files hold the closed trades and the equity from the start", () => {
  const { trades, equity } = written(dailyRecord([100, 90.1], fillsFor([-9.9])));
  expect(trades.split("\n")[1]).toBe(
    "2020-01-01T00:00:00Z,2020-01-02T00:00:00Z,ann,ACME,long,1,2000,1990.1,0,0,-9.9,,order,-0.00495,0,-0.00495,2020-01-01,2020-01-02",
  );
  expect(equity).toBe(
    "time,equity,drawdown,price,tradingDay\n2020-01-01T00:00:00Z,100,0,100,\n2020-01-02T00:00:00Z,90.1,-0.099,90.1,2020-01-01\n",
  );
});

test("a portfolio's report counts points, dividends and prices below zero, and stays short", () => {
  using folder = new RunsFolder();
  const symbols = Array.from({ length: 30 }, (_, i) => (i === 0 ? "<OIL>" : `S${i}`));
  const [trade] = dailyRecord([100, 101], fillsFor([1])).trades;
  const plain = dailyRecord([1_000, 1_465]);
  const results = writeResults(folder.path, {
    ...plain,
    fills: [{ ...fillOn(0, 2, -5), instrument: symbols[0], pointValue: 146.5 }],
    trades: symbols.map((instrument, i) => ({
      ...trade,
      instrument,
      profit: 30 - i,
      dividends: i === 1 ? 4 : undefined,
    })),
    weights: {
      symbols,
      timeMs: plain.daily.timeMs,
      rows: [symbols.map(() => 0), symbols.map((_, i) => (i === 0 ? -0.5 : 0.02))],
    },
  });
  const read = (file: string): string => readFileSync(join(folder.path, file), "utf8");
  expect(results.portfolio).toMatchObject({ turnover: 365, dividends: 4, otherProfit: 0 });
  expect(resultsText(results)).toMatch(
    /Turnover +365.0 +times the equity a year\n +Instruments +\d+ +best <OIL> \+3.0%, worst S29 \+0.10%\n +Dividends +4.00/,
  );
  expect(read("instruments.csv")).toContain("\n<OIL>,30,0.03,0,0,0,1465,1,1,-0.25,-0.5\nS1,29,0.029,4,");
  expect(read("weights.csv")).toContain("\n2020-01-02T00:00:00Z,-0.5,0.02,");
  expect(read("fills.csv")).toMatch(/,pointValue,tradingDay\n.*,146.5,2020-01-01\n/);
  expect(read("trades.csv")).toMatch(/,dividends,return,.*\n.*,order,0,.*\n.*,order,4,/);
  const page = read("report.html");
  expect(page.match(/class="band"/g)).toHaveLength(9);
  expect(page).toContain("30 held, 58.0% long, 50.0% short, &lt;OIL&gt; -50.0%");
  expect(page).toContain("(10 others)</td><td>+155.00");
  expect(page).not.toContain("<OIL>");
});

test.each([
  [
    [30, -10, -20, 0, -5, -6, -4, 15, -3],
    { meanWin: 22.5, meanLoss: -8, longestLosingStreak: 3 },
    "+22.50 -8.00 3 trades",
  ],
  [[4, -1, -2], { meanWin: 4, meanLoss: -1.5, longestLosingStreak: 2 }, "+4.00 -1.50 2 trades"],
  [[-7], { meanWin: null, meanLoss: -7, longestLosingStreak: 1 }, "- -7.00 1 trade"],
  [[0], { meanWin: null, meanLoss: null, longestLosingStreak: 0 }, "- - 0 trades"],
])("the trades %j have a mean win, a mean loss and a losing streak", (profits, figures, shown) => {
  const record = dailyRecord([100, 101], fillsFor(profits));
  expect(performanceOf(record)).toMatchObject(figures);
  const cells = written(record).page.match(/(?<=(?:Mean win|Mean loss|losing streak)<\/td><td>)[^<]+/g);
  expect(cells?.join(" ")).toBe(shown);
});

test("a table that would have one row is left out", () => {
  const tablesOf = (fills: TrackFill[]): unknown =>
    written(dailyRecord([100, 103, 108], fills)).page.match(/(?<=<h2>By )[^<]+/g);
  const fills = fillsFor([5, 3]);
  expect(tablesOf(fills)).toBeNull();
  const other = { agent: "bob", instrument: "BOLT", tag: "dip" };
  expect(tablesOf(fills.map((fill, at) => (at < 2 ? fill : { ...fill, ...other })))).toEqual([
    "exit reason",
    "tag",
    "instrument",
    "agent",
  ]);
});

test("profit that no trade explains gets a row of its own", () => {
  expect(written(dailyRecord([100, 107], fillsFor([5]))).page).toMatch(/other costs\)(<\/td><td>)+\+2\.00/);
});

test.each([[[100]], [[0, 0]], [[100, 100, 100]], [[100, 60, -20]], [[1e-6, 1e30, 1e20]]])(
  "the equity %j prints no NaN",
  (values) => {
    const files = written(
      dailyRecord(
        values,
        [],
        values.map(() => NaN),
      ),
    );
    expect(Object.values(files).join("")).not.toMatch(/NaN|Infinity|null/);
  },
);

test("names stay text in the page, the CSV and a summary of 80 columns", () => {
  const name = `=<img>,"\u001B[2J${"x".repeat(90)}`;
  const fills = fillsFor([5]).map((fill) => ({ ...fill, agent: name, instrument: name }));
  const findings = Array.from({ length: 30 }, () => ({ check: name, severity: "note" as const, sentence: name }));
  const texts = { name, instrument: name, currency: name, stamps: [name], parameters: { name }, findings };
  const { text, page, trades } = written({ ...dailyRecord([100, 105], fills), ...texts });
  expect(page).not.toContain("<img");
  expect(trades).toContain(`,"'=<img>,""`);
  expect(text).toMatch(/^(\P{Cc}{0,80}\n){1,40}$/u);
  expect(text).toMatch(/The report has [^]*30 notes/);
});

test("the chart's marks win as often as the trades, although each large trade is a winner", () => {
  const profits = Array.from({ length: 600 }, (_, at) => (at % 3 === 0 ? 40 : -25));
  const days = Array.from({ length: 1_201 }, (_, day) => 100_000 - day);
  const { page } = written(dailyRecord(days, fillsFor(profits)));
  const marked = (tone: string): number => page.split(`<path class="${tone}"`).length - 1;
  expect([marked("gain"), marked("loss")]).toEqual([33, 67]);
});
