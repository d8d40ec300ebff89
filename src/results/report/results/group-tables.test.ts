import { expect, test } from "vitest";

import { dailyRecord, fillsFor } from "../../../testing/track-records.ts";
import { resultsOf } from "../../performance/results.ts";
import { groupLines, groupTable } from "./group-tables.ts";

test("thousands of tags take a few rows that add up, and stay text", () => {
  const fills = fillsFor(Array.from({ length: 3_000 }, () => 2));
  const tagged = fills.map((fill, at) => ({
    ...fill,
    tag: fill.side === "buy" ? `<img>\u001B[2J\n${at}`.repeat(3) : "out",
  }));
  const results = resultsOf(dailyRecord([1_000, 7_000], tagged));
  const lines = groupLines(results);
  expect(lines).toHaveLength(9);
  expect(lines[4]).toMatch(/\(2,994 others\) +2,994 +100.0% +\+5,988.00/);
  expect(lines.filter((line) => line.length > 80 || /\p{Cc}/u.test(line))).toEqual([]);
  expect(groupTable(results, "byTag")).not.toContain("<img>");
  expect(results.tradeGroups.byTag).toHaveLength(3_000);
});
