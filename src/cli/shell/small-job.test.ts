import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { isSmallJob } from "./small-job.ts";

const GIB = 2 ** 30;
const folder = mkdtempSync(join(tmpdir(), "tradeswarm-small-job-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "one"));
mkdirSync(join(folder, "two"));
for (const name of ["five.csv", "one/a.csv", "two/a.csv", "two/b.csv"]) {
  writeFileSync(join(folder, name), "");
  truncateSync(join(folder, name), 5 * 2 ** 20);
}

test.for<[string, boolean]>([
  ["mine.ts", true],
  ["--data sample:random", true],
  ["--data ~/five.csv --runs ~/two", true],
  ["--data=binance=~/five.csv", true],
  ["--data ~/one", true],
  ["--data ~/two", false],
  ["--data=~/two", false],
  ["--data ~", false],
  ["--data ~/five.csv --data kraken=~/five.csv", false],
  ["--data ~/five.csv --extra-data=~/five.csv", false],
  ["--data s3://bucket/five.csv", false],
])("%s is small: %s", ([line, isSmall]) => {
  const args = line.split(" ").map((word) => word.replace("~", folder));
  expect(isSmallJob(args, 4 * GIB)).toBe(isSmall);
});

test("no job is small for a small heap", () => {
  expect(isSmallJob(["mine.ts"], GIB / 2)).toBe(false);
});
