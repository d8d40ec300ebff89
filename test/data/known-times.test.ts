import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";

import { RandomStream } from "../../src/core/random.ts";
import { SeriesFile } from "../../src/data/followed/series-file.ts";
import { type OwnFileOptions, readOwnData } from "../../src/data/own/read-own-data.ts";
import { timeText } from "../../src/data/time/bar-time.ts";
import { fileOf } from "./files.ts";

const NEW_YORK = { timeZone: "America/New_York" };

/** When the numbers of a column count, in UTC. */
async function knownOf(content: string, options?: OwnFileOptions, name = "x"): Promise<string[]> {
  const { values = [], knownMs = [] } = (await readOwnData(fileOf(content), options)).tables[0].columns.get(name) ?? {};
  return Array.from(knownMs, (ms) => timeText(ms)).filter((_, row) => !Number.isNaN(values[row]));
}

const csvOf = (times: string, header = "time"): string =>
  `${header},x\n${times.replaceAll(/\S+\s*/g, (time) => `${time.trim()},1\n`)}`;
/** Times of day on 4 March 2024 and, after each bar, on the next day. */
const inMarch = (clocks: string): string =>
  clocks
    .split(" | ")
    .map((day, at) => day.replaceAll(/\S+/g, (clock) => `2024-03-0${4 + at}T${clock}`))
    .join(" ");

test.each<[string, string, string, OwnFileOptions?]>([
  ["one row", inMarch("10:00"), "2024-03-04 10:00"],
  ["two hours", inMarch("10:00 11:00"), "2024-03-04 12:00"],
  ["three periods of 4h", inMarch("04:00 08:00 12:00"), "2024-03-04 16:00"],
  ["a few of the hours", inMarch("03:00 17:00 | 08:00 | 21:00"), "2024-03-06 22:00"],
  ["sessions of two periods", inMarch("09:30 13:30 | 09:30 13:30 | 09:30 13:30"), "2024-03-06 17:30"],
  ["a lunch break", inMarch("09:00 10:00 11:00 12:30 13:30 14:30"), "2024-03-04 15:30"],
  ["a day under its opening", inMarch("09:30 | 09:30 | 09:30"), "2024-03-07 09:30"],
  [
    "entries, each with an exit 4h later",
    inMarch("01:00 05:00 10:00 14:00 | 03:00 07:00 18:00 22:00"),
    "2024-03-05 23:00",
  ],
  [
    "entries, each with an exit a day later",
    inMarch("01:00 | 01:00 10:00 | 10:00 15:00 | 15:00 20:00 | 20:00"),
    "2024-03-08 21:00",
  ],
  ["events", inMarch("10:17 13:42 | 09:05 | 16:00"), "2024-03-06 16:00"],
  ["events a minute apart", inMarch("10:17 10:18 13:42 | 16:00"), "2024-03-05 16:00"],
  ["the times of writing", inMarch("10:00:03 11:00:03 12:00:03 13:00:03"), "2024-03-04 13:00:03"],
  ["the last minutes of hours", inMarch("10:59 11:59 12:59 13:59"), "2024-03-04 13:59"],
  ["periods that begin at an odd minute", inMarch("00:07 04:07 08:07 12:07"), "2024-03-04 16:07"],
  ["weekly releases", "2024-03-07T13:30 2024-03-14T13:30 2024-03-21T13:30 2024-03-28T13:30", "2024-03-28 13:30"],
  ["one first of a month", "2024-06-01", "2024-06-02 00:00"],
  ["first days", "2024-01-01 2024-02-01", "2024-03-01 00:00"],
  ["half months, up to a 1st", "2024-01-15 2024-02-01 2024-02-15 2024-03-01", "2024-03-15 00:00"],
  ["half months, up to a 15th", "2024-01-01 2024-01-15 2024-02-01 2024-02-15", "2024-03-01 00:00"],
  ["first weekdays", "2024-04-01 2024-05-01 2024-06-03", "2024-07-01 00:00"],
  ["first days of quarters", "2024-01-01 2024-04-01 2024-10-01", "2025-01-01 00:00"],
  ["first days of years", "1968-01-01 1969-01-01 1970-01-01", "1971-01-01 00:00"],
  ["last days", "2024-01-31 2024-02-29 2024-03-31", "2024-04-01 00:00"],
  ["Mondays", "2024-03-04 2024-03-11", "2024-03-18 00:00"],
  ["some Mondays", "2024-01-08 2024-02-12 2024-03-11", "2024-03-18 00:00"],
  ["Sundays", "2024-03-03 2024-03-10 2024-03-17 2024-03-24", "2024-03-25 00:00"],
  ["Fridays", "2024-03-01 2024-03-08 2024-03-15 2024-03-22", "2024-03-23 00:00"],
  ["meetings on Wednesdays", "2024-01-31 2024-03-20 2024-05-01 2024-06-12 2024-07-31", "2024-08-01 00:00"],
  ["every third day", "2024-03-01 2024-03-04 2024-03-07 2024-03-10", "2024-03-13 00:00"],
  ["periods of 36h", "2024-03-04T00:00 2024-03-05T12:00 2024-03-07T00:00 2024-03-08T12:00", "2024-03-10 00:00"],
  ["months in a zone", "2024-09-01 2024-10-01 2024-11-01", "2024-12-01 05:00", NEW_YORK],
  ["a day of 25 hours", "2024-03-01T00:00-05:00 2024-11-03T00:00-04:00", "2024-11-04 05:00"],
  [
    "periods of 4h, of which the last has five",
    "2024-11-02T12:00 2024-11-02T16:00 2024-11-02T20:00 2024-11-03T00:00",
    "2024-11-03 09:00",
    NEW_YORK,
  ],
  ["months in a rare zone", "2024-05-01T00:00+09:30 2024-06-01T00:00+09:30", "2024-06-30 14:30"],
  ["months that have lost their zone", "2023-12-31T15:00Z 2024-01-31T15:00Z 2024-02-29T15:00Z", "2024-03-31 15:00"],
  ["dates beside markets", "2024-03-04", "2024-03-05 05:00", { marketZones: ["Asia/Tokyo", "America/New_York"] }],
  ["hours with a delay", inMarch("10:00 11:00"), "2024-03-04 12:05", { delayMs: 300_000 }],
])("the last number of %s", async (_, times, known, options = {}) => {
  expect((await knownOf(csvOf(times), options)).at(-1)).toBe(known);
});

test.each(["known_at", "close_time", "created_at"])("hours under %s count from their time", async (header) => {
  expect(await knownOf(csvOf(inMarch("10:00Z 11:00Z"), header))).toEqual(["2024-03-04 10:00", "2024-03-04 11:00"]);
});

test("known_at overrides a grid, and a text keeps its time", async () => {
  const content = "time,known_at,x,title\n2024-03-04T10:00,2024-03-04T10:05,1,a\n2024-03-04T11:00,,2,b\n";
  expect(await knownOf(content)).toEqual(["2024-03-04 10:05", "2024-03-04 12:00"]);
  const [{ textKnownMs }] = (await readOwnData(fileOf(content))).tables;
  expect(timeText(textKnownMs[1])).toBe("2024-03-04 11:00");
});

test("a column or a symbol may have longer periods than its table", async () => {
  const days = Array.from({ length: 100 }, (_, day) => timeText(Date.UTC(2024, 0, 1 + day)).slice(0, 10));
  const wide = `date,x,y\n${days.map((day) => `${day},${day.endsWith("01") ? 1 : ""},1\n`).join("")}`;
  expect([(await knownOf(wide))[0], (await knownOf(wide, {}, "y"))[0]]).toEqual([
    "2024-02-01 00:00",
    "2024-01-02 00:00",
  ]);
  const long = `date,symbol,x\n${days.map((day) => `${day.endsWith("01") ? `${day},A,1\n` : ""}${day},B,1\n`).join("")}`;
  expect((await knownOf(long)).slice(0, 2)).toEqual(["2024-02-01 00:00", "2024-01-02 00:00"]);
});

/** `count` times, each a step after the one before. */
const timesFrom = (first: string, hours: number, count: number): string[] =>
  Array.from({ length: count }, (_, at) => new Date(Date.parse(first) + at * hours * 3_600_000).toISOString());
const monthsFrom = (year: number, months: number, count: number): string[] =>
  Array.from({ length: count }, (_, at) => new Date(Date.UTC(year, at * months)).toISOString());

test.each([
  ["4h, then mostly hours", [...timesFrom("2024-03-01", 4, 12), ...timesFrom("2024-03-03", 1, 100)]],
  ["mostly 4h, then hours", [...timesFrom("2024-03-01", 4, 120), ...timesFrom("2024-03-21", 1, 6)]],
  ["hours, then 4h", [...timesFrom("2024-03-01", 1, 96), ...timesFrom("2024-03-05", 4, 12)]],
  ["days, then hours", [...timesFrom("2024-03-01", 24, 20), ...timesFrom("2024-03-21", 1, 200)]],
  ["weeks, then days", [...timesFrom("2024-01-01", 168, 10), ...timesFrom("2024-03-11", 24, 60)]],
  ["months, then days", [...monthsFrom(2023, 1, 12), ...timesFrom("2024-01-01", 24, 18)]],
  [
    "quarters, months and days",
    [...monthsFrom(2020, 3, 12), ...monthsFrom(2023, 1, 12), ...timesFrom("2024-01-01", 24, 40)],
  ],
])("each number of %s counts from the end of its own period", async (_, times) => {
  const known = await knownOf(csvOf(times.join(" ")));
  expect(known.slice(0, -1)).toEqual(times.slice(1).map((time) => timeText(Date.parse(time))));
});

test("a few periods of 4h keep their grid where the clocks of a lost zone have changed", async () => {
  let hours = 0;
  const steps = [8, 8, 8, 4, 4, 20, 8, 8, 4, 4, 4, 8, 7, 8, 8, 4, 8, 4, 32];
  const times = steps.map((step) => new Date(Date.UTC(2023, 2, 8, 5 + (hours += step))).toISOString());
  expect([times[0], (await knownOf(csvOf(times.join(" "))))[0]]).toEqual([
    "2023-03-08T13:00:00.000Z",
    "2023-03-08 17:00",
  ]);
});

test("rows that are missing by chance make no longer periods", async () => {
  const random = RandomStream.named(1, "missing", "rows");
  for (const keptShare of [0.1, 0.5, 0.7, 0.9]) {
    const times = timesFrom("2024-01-01", 1, 5_000).filter(() => random.chance(keptShare));
    expect(await knownOf(csvOf(times.join(" ")))).toEqual(times.map((time) => timeText(Date.parse(time) + 3_600_000)));
  }
});

test("times of day without a zone are refused beside a market that has one", async () => {
  const marketZones = ["Asia/Tokyo"];
  await expect(knownOf(csvOf(inMarch("10:17")), { marketZones })).rejects.toThrow("--time-zone Asia/Tokyo");
  expect(await knownOf(csvOf(inMarch("10:17")), { marketZones, timeZone: "UTC" })).toEqual(["2024-03-04 10:17"]);
});

test("a followed file that holds only its newest row keeps the grid of the earlier ones", async () => {
  const path = fileOf("");
  const file = new SeriesFile({ path });
  const known: string[] = [];
  for (const [at, time] of inMarch("21:00 22:00 23:00 | 00:00").split(" ").entries()) {
    writeFileSync(path, `time,x\n${time},${10 ** at}\n`);
    await file.refresh();
    known.push(timeText(file.tables[0].columns.get("x")?.knownMs[0] ?? 0).slice(-5));
  }
  expect(known).toEqual(["21:00", "23:00", "00:00", "01:00"]);
});

test("weeks that a column of that name dates on their Sundays begin there, as at Google Trends", async () => {
  expect(await knownOf(csvOf("2024-03-03 2024-03-10", "Week"))).toEqual(["2024-03-10 00:00", "2024-03-17 00:00"]);
  expect((await knownOf(csvOf("2024-03-01 2024-03-08", "Week"))).at(-1)).toBe("2024-03-09 00:00");
  expect((await knownOf(csvOf("2024-03-03 2024-03-10", "week_ending"))).at(-1)).toBe("2024-03-11 00:00");
});
