// The date of a weekly candle may be its first day or its last, which decides what a strategy knows at its close.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { backtest } from "../../src/backtest/program/backtest.ts";
import { DAY_MS } from "../../src/core/bar-interval.ts";
import { fileOf, HEADER } from "../data/files.ts";

/** Day 0 is Monday, 1 January 2024. */
const dateOf = (day: number) => new Date(Date.UTC(2024, 0, 1) + day * DAY_MS).toISOString().slice(0, 10);
const [WEDNESDAY, FRIDAY, SUNDAY] = [2, 4, 6];

/** Each close is 100 more than the number of the day on which its candle is dated. */
function weeks(weekday: number, symbol = "BTCUSDT", dateText = dateOf) {
  return candlesOn(
    Array.from({ length: 8 }, (_, week) => 14 + 7 * week + weekday),
    symbol,
    dateText,
  );
}

function candlesOn(days: number[], symbol = "BTCUSDT", dateText = dateOf) {
  const rows = days.map((day) => `${dateText(day)}${`,${100 + day}`.repeat(4)},1000\n`);
  return fileOf(`${HEADER}\n${rows.join("")}`, `${symbol}.csv`);
}

/** A column that holds the numbers of its own days. */
function numbered(first = 0, step = 1) {
  const days = Array.from({ length: 400 / step }, (_, at) => first + at * step);
  return fileOf(`date,day\n${days.map((day) => `${dateOf(day)},${day}\n`).join("")}`, "days.csv");
}

/** By how many days the column is ahead of the candles' dates at the closes. */
async function leadsOf(options: Omit<Parameters<typeof backtest>[0], "strategy">) {
  const leads = new Set<number>();
  const strategy = defineAgent(({ indicators }) => {
    const day = indicators.column("day");
    return { onBar: (_, { close }) => void leads.add(day.value - (close - 100)) };
  });
  await backtest({ strategy, bars: {}, extraData: numbered(), check: false, ...options });
  return [...leads];
}

test.each([WEDNESDAY, FRIDAY, SUNDAY])("a coin's week that ends on day %i shows no later day", async (weekday) => {
  expect(await leadsOf({ data: weeks(weekday), stamps: "close" })).toEqual([0]);
});

test("Fridays end their weeks, and only a share rests until Monday", async () => {
  expect(await leadsOf({ data: weeks(FRIDAY) })).toEqual([0]);
  expect(await leadsOf({ data: weeks(FRIDAY, "AAPL") })).toEqual([2]);
});

test.each([WEDNESDAY, SUNDAY])("weeks on day %i are refused beside other days, until one says", async (weekday) => {
  await expect(leadsOf({ data: weeks(weekday) })).rejects.toThrow(
    /BTCUSDT: its weeks may begin or end on their (Wednes|Sun)days.*days\.csv.*--stamps close/,
  );
  expect(await leadsOf({ data: weeks(weekday), stamps: "open" })).toEqual([6]);
  expect(await leadsOf({ data: weeks(weekday), extraData: numbered(weekday, 7) })).toEqual([0]);
});

test("such weeks are refused beside those of another weekday", async () => {
  await expect(leadsOf({ data: [weeks(SUNDAY), weeks(0, "ETHUSDT")], extraData: numbered(SUNDAY, 7) })).rejects.toThrow(
    "among the times of ETHUSDT",
  );
});

test("fortnights go by the rule for weeks, and two months may begin in any month", async () => {
  const fortnights = candlesOn([20, 34, 48, 62, 76]);
  await expect(leadsOf({ data: fortnights })).rejects.toThrow("may begin or end on their Sundays");
  expect(await leadsOf({ data: fortnights, stamps: "close" })).toEqual([0]);
  // The last days of May, July, September and November.
  expect(await leadsOf({ data: candlesOn([151, 212, 273, 334]) })).toEqual([0]);
});

test("Mondays and MetaTrader's Sundays begin their weeks", async () => {
  expect(await leadsOf({ data: weeks(0) })).toEqual([6]);
  const dotted = (day: number) => dateOf(day).replaceAll("-", ".");
  const rows = readFileSync(weeks(SUNDAY, "EURUSD", dotted), "utf8").replace(`${HEADER}\n`, "");
  expect(await leadsOf({ data: fileOf(rows, "EURUSD.csv"), timeZone: "UTC" })).toEqual([6]);
});
