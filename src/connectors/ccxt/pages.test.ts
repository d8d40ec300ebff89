import { expect, test } from "vitest";
import { DAY_MS } from "../../core/bar-interval.ts";
import { allInPeriods, allPages, periodsOf } from "./pages.ts";

const ROWS = Array.from({ length: 200 }, (_, i) => ({ id: String(i), timestamp: (Math.floor(i / 3) * DAY_MS) / 20 }));
const PERIODS = periodsOf({ sinceMs: 0, nowMs: 4 * DAY_MS, days: 1 });

test.each(["oldest", "newest"])("all rows are read from an exchange that returns the %s of a period", async (end) => {
  const rows = await allInPeriods(PERIODS, 10, ([sinceMs, untilMs = 4 * DAY_MS]) => {
    expect(untilMs - sinceMs).toBeLessThan(DAY_MS);
    const inside = ROWS.filter(({ timestamp }) => timestamp >= sinceMs && timestamp <= untilMs);
    return Promise.resolve(end === "oldest" ? inside.slice(0, 10) : inside.slice(-10));
  });
  expect(rows.toSorted((a, b) => Number(a.id) - Number(b.id))).toEqual(ROWS);
});

test("an exchange that ignores periods or cursors causes an error, not a short list", async () => {
  await expect(allInPeriods(PERIODS, 10, () => Promise.resolve(ROWS.slice(-10)))).rejects.toThrow("incomplete");
  await expect(allPages(() => Promise.resolve({ rows: ROWS, next: "a" }))).rejects.toThrow("incomplete");
  const byOffset = allPages((offset = "0") => {
    expect(Number(offset)).toBeLessThan(2);
    return Promise.resolve({ rows: ROWS, next: String(Number(offset) + 1) });
  });
  await expect(byOffset).rejects.toThrow("incomplete");
});

test("a row that slips into the next page is listed once", async () => {
  const pages = [
    { rows: ROWS.slice(0, 2), next: "1" },
    { rows: ROWS.slice(1, 3), next: undefined },
  ];
  expect(await allPages((cursor = "0") => Promise.resolve(pages[Number(cursor)]))).toEqual(ROWS.slice(0, 3));
});
