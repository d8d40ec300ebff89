import * as fc from "fast-check";
import { expect, test } from "vitest";

import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import type { KnownValue } from "../strategy/own-column.ts";
import { AsOfColumn } from "./as-of-column.ts";

const MONDAY_MS = Date.UTC(2024, 0, 1);

type Row = Readonly<Record<"timeMs" | "knownMs" | "value", number>>;

function withRows(rows: readonly Row[], column = new AsOfColumn()): AsOfColumn {
  const [timeMs, knownMs, values] = (["timeMs", "knownMs", "value"] as const).map((key) => rows.map((row) => row[key]));
  column.add({ timeMs, knownMs, values });
  return column;
}

function searched(rows: readonly Row[], closeMs: number): KnownValue | undefined {
  const known = rows.filter(({ knownMs, value }) => knownMs <= closeMs && value >= 0);
  const newestMs = Math.max(...known.map(({ timeMs }) => timeMs));
  const versions = known.filter(({ timeMs }) => timeMs === newestMs).sort((a, b) => a.knownMs - b.knownMs);
  const last = versions.at(-1);
  return last && { value: last.value, sinceMs: versions[0].knownMs };
}

test("a column answers as a search of all rows does, in whatever order rows and closes come", async () => {
  const row = fc.record({
    timeMs: fc.nat(6),
    knownMs: fc.nat(12),
    value: fc.oneof(fc.nat(99), fc.nat(99), fc.constant(NaN)),
  });
  const rows = fc.uniqueArray(row, {
    selector: ({ timeMs, knownMs }) => `${timeMs} ${knownMs}`,
    size: "medium",
    maxLength: 40,
  });
  await fc.assert(
    fc.property(rows, fc.integer({ min: 1, max: 9 }), fc.array(fc.nat(13), { minLength: 3 }), (all, batch, closes) => {
      const column = new AsOfColumn();
      for (let at = 0; at < all.length; at += batch) {
        withRows(all.slice(at, at + batch), column);
        for (const closeMs of closes) expect(column.at(closeMs)).toEqual(searched(all.slice(0, at + batch), closeMs));
      }
    }),
    { numRuns: 300 },
  );
});

const dayOf = (hour: number): number => Math.floor(hour / 24);
const isWeekday = (hour: number): boolean => dayOf(hour) % 7 < 5;

test.each<[string, (hour: number) => boolean, number, number | undefined]>([
  [
    "weekdays with a long weekend",
    (hour) => hour % 24 === 0 && isWeekday(hour) && ![18, 21].includes(dayOf(hour)),
    DAY_MS,
    undefined,
  ],
  [
    "weekdays with a week of holidays",
    (hour) => hour % 24 === 0 && isWeekday(hour) && (dayOf(hour) < 14 || dayOf(hour) > 21),
    DAY_MS,
    undefined,
  ],
  ["events that pause", (hour) => [0, 2, 20, 21, 50, 55, 300, 310, 330].includes(hour), 0, undefined],
  ["events that end", (hour) => [120, 122, 130, 131, 134].includes(hour), 0, 134 + 81],
  ["a constant", (hour) => hour === 0, 0, undefined],
  ["office hours", (hour) => isWeekday(hour) && hour % 24 >= 14 && hour % 24 < 21, 0, undefined],
  ["hours that end on a Saturday", (hour) => hour <= 290, 0, 294],
  ["days that end", (hour) => hour % 24 === 0 && hour <= 240, DAY_MS, 14 * 24 + 1],
])("the first stale hour of %s", (_, hasRow, lagMs, expected) => {
  const hours = Array.from({ length: 1_000 }, (__, hour) => hour);
  const times = hours.filter((hour) => hasRow(hour)).map((hour) => MONDAY_MS + hour * HOUR_MS);
  const column = withRows(times.map((timeMs) => ({ timeMs, knownMs: timeMs + lagMs, value: 1 })));
  expect(hours.find((hour) => column.staleAt(MONDAY_MS + hour * HOUR_MS) !== undefined)).toBe(expected);
});

test("a stated age counts from the row, and not from its revision", () => {
  const column = withRows([10, 19].map((knownMs) => ({ timeMs: 0, knownMs, value: knownMs })));
  expect(column.staleAt(20, 10)).toBeUndefined();
  expect(column.staleAt(21, 10)).toEqual({ sinceMs: 10, ageMs: 11, limitMs: 10 });
});
