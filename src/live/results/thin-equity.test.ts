import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NS_PER_DAY, NS_PER_HOUR, NS_PER_MINUTE } from "../../core/units.ts";
import { RowFile } from "./row-file.ts";
import { thinEquity } from "./thin-equity.ts";

test("a thinned curve has its start, each day's extremes and close, the last hour, and what came meanwhile", async () => {
  const folder = mkdtempSync(join(tmpdir(), "thin-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "equity.ndjson");
  const rows = Array.from({ length: 20_000 }, (_, row) => ({
    timeNs: row * 5 * NS_PER_MINUTE,
    profit: String((row * 7_919) % 1_009),
  }));
  const file = new RowFile(path);
  const write = (some: typeof rows): void => {
    for (const row of some) file.add(row);
    file.flush();
  };
  write(rows.slice(0, -2));
  const dayEndNs = 7.3 * NS_PER_HOUR;
  const thinning = file.shorten(
    (_, bytes) => thinEquity(path, { bytes, dayEndNs }),
    () => true,
  );
  write(rows.slice(-2));
  await thinning;
  const kept = readFileSync(path, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as (typeof rows)[number]);
  const essence = (curve: typeof rows): unknown[] => [
    curve[0],
    curve.slice(-14),
    ...Array.from(Map.groupBy(curve, ({ timeNs }) => Math.ceil((timeNs - dayEndNs) / NS_PER_DAY)).values(), (day) => {
      const profits = day.map(({ profit }) => Number(profit));
      return [Math.min(...profits), Math.max(...profits), day.at(-1)];
    }),
  ];
  expect(essence(kept)).toEqual(essence(rows));
  expect(kept.length).toBeLessThan(2_600);
});
