import { expect, test } from "vitest";

import type { Period } from "./calendar.ts";
import { Calendar } from "./calendar.ts";

const text = (period: Period | undefined): string | undefined =>
  period && `${new Date(period.startMs).toISOString().slice(0, 16)} ${(period.endMs - period.startMs) / 3_600_000}h`;

test.each([
  ["UTC", "1969-12-31T12:00Z", "1969-12-31T00:00 24h"],
  ["America/New_York", "2024-03-10T12:00Z", "2024-03-10T05:00 23h"],
  ["America/New_York", "2024-11-04T04:30Z", "2024-11-03T04:00 25h"],
  ["Asia/Kolkata", "2024-01-01T18:30Z", "2024-01-01T18:30 24h"],
  ["Australia/Lord_Howe", "2024-10-06T00:00Z", "2024-10-05T13:30 23.5h"],
  // Midnight itself was skipped.
  ["America/Sao_Paulo", "2018-11-04T12:00Z", "2018-11-04T03:00 23h"],
])("the day in %s around %s", (timeZone, time, day) => {
  expect(text(new Calendar({ timeZone }).dayOf(Date.parse(time)))).toBe(day);
});

test("a week starts on the local Monday and loses an hour in spring", () => {
  expect(text(new Calendar({ timeZone: "Europe/Berlin" }).weekOf(Date.parse("2024-03-31T12:00Z")))).toBe(
    "2024-03-24T23:00 167h",
  );
});

test("a stock session follows daylight saving time and skips nights and weekends", () => {
  const calendar = new Calendar({
    timeZone: "America/New_York",
    periodsPerYear: 252,
    session: { open: "09:30", close: "16:00" },
  });
  const sessions = ["08T15", "09T15", "11T15", "11T20"].map((time) =>
    calendar.sessionOf(Date.parse(`2024-03-${time}:00Z`)),
  );
  expect(sessions.map(text)).toEqual(["2024-03-08T14:30 6.5h", undefined, "2024-03-11T13:30 6.5h", undefined]);
});

test("an overnight session that opens on Sunday belongs to Monday", () => {
  const calendar = new Calendar({
    timeZone: "America/Chicago",
    periodsPerYear: 252,
    session: { open: "17:00", close: "16:00" },
  });
  const sunday = Date.parse("2024-03-10T23:00Z");
  expect([calendar.dateOf(sunday), text(calendar.sessionOf(sunday))]).toEqual(["2024-03-11", "2024-03-10T22:00 23h"]);
});

test("an unknown zone and a malformed session time are named", () => {
  expect(() => new Calendar({ timeZone: "Mars" })).toThrow('unknown time zone "Mars"');
  expect(() => new Calendar({ session: { open: "9am", close: "16:00" } })).toThrow('"9am"');
});
