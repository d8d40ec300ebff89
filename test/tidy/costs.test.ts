import { existsSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";
import { parse } from "yaml";

import { readCosts, secondsOf } from "../../scripts/ci/costs.ts";
import { PARTS } from "../../scripts/ci/parts.ts";
import { MONEY_CODE } from "../../scripts/mutants/money-code.ts";
import { filesOf, filesWithQuickSize } from "../../scripts/suites/suite-files.ts";
import { ALL_TESTS } from "../../scripts/suites/suites.ts";
import { readText, ROOT, sourceFiles } from "./project-files.ts";

const COSTS = readCosts(ROOT);
const FILES = filesOf(ROOT, { ...ALL_TESTS, include: [...ALL_TESTS.include, "python/tests/test_*.py"] });
const WITH_QUICK_SIZE = new Set(filesWithQuickSize(ROOT));
const AT_FULL_SIZE = COSTS.filter(({ file, tier }) => tier !== "commit" || !WITH_QUICK_SIZE.has(file));
const JUDGES = ["strategies", "orders", "slots", "members", "pairs", "makers", "pools"].map(
  (name) => `test/positions/random-${name}.test.ts`,
);

/** Every landing runs the files that have one of these in their path, at their full size. */
const KEPT_IN_LANDING = [
  ...JUDGES,
  "test/positions/found-",
  ...MONEY_CODE.flatMap(({ tests }) => tests.flatMap((filters) => filters.split(" "))),
  // Crashes.
  "test/simulation/desk-crashes",
  "test/simulation/desk-restarts",
  "test/strategies/restarts",
  "test/positions/real-processes",
  "test/e2e/desk-killed",
  "test/e2e/desk-line-cut",
  // Stored formats.
  "test/golden/",
  "test/released/",
  "src/store/journal/",
  "src/store/desk-journal/",
  "src/store/columnar/",
  // Contracts, unless they need a server.
  ...sourceFiles()
    .filter(({ path, imports }) => FILES.includes(path) && imports.some((each) => each.endsWith(".contract.ts")))
    .map(({ path }) => path)
    .filter((path) => !path.endsWith(".fleet.test.ts")),
];

test.for([
  ["a commit", 220, ["commit"]],
  ["a landing", 2_900, ["commit", "landing"]],
  ["the full run", 10_000, ["commit", "landing", "full"]],
] as const)("the tests of %s take at most %i CPU seconds", ([, secondsMax, tiers]) => {
  const seconds = secondsOf(COSTS.filter(({ tier }) => tiers.some((each) => each === tier)));
  const advice = "Shrink, merge or move a test. The budget is never raised";
  expect(Number(seconds.toFixed(1)), advice).toBeLessThanOrEqual(secondsMax);
});

test("each part of the full run fits into a quarter of an hour on two cores", () => {
  const long = PARTS.filter(
    ({ name, tier }) => tier === "full" && secondsOf(COSTS.filter(({ part }) => part === name)) > 1_200,
  );
  expect(long.map(({ name }) => name)).toEqual([]);
});

test("every test file has a row in test/costs.tsv, and every row a file", () => {
  const listed = new Set(COSTS.map(({ file }) => file));
  const filesWithoutRow = FILES.filter((file) => !listed.has(file));
  const rowsWithoutFile = [...listed].filter((file) => !FILES.includes(file));
  const advice = 'See "Where a new test belongs" in CONTRIBUTING.md';
  expect({ filesWithoutRow, rowsWithoutFile }, advice).toEqual({ filesWithoutRow: [], rowsWithoutFile: [] });
});

test("a file has one row for its full size, and another only for a quick size in npm test", () => {
  const listed = [...new Set(COSTS.map(({ file }) => file))];
  const counts = Map.groupBy(AT_FULL_SIZE, ({ file }) => file);
  expect(listed.filter((file) => counts.get(file)?.length !== 1)).toEqual([]);
  expect(new Set(COSTS.map(({ file, part }) => `${file} ${part}`)).size).toBe(COSTS.length);
});

test("the judges of money, crashes, contracts and stored formats run in every landing", () => {
  const kept = AT_FULL_SIZE.filter(({ file }) => KEPT_IN_LANDING.some((words) => file.includes(words)));
  expect(kept.filter(({ tier }) => tier === "full")).toEqual([]);
  expect(KEPT_IN_LANDING.filter((words) => !kept.some(({ file }) => file.includes(words)))).toEqual([]);
  expect(JUDGES.filter((judge) => !COSTS.some(({ file, tier }) => file === judge && tier === "commit"))).toEqual([]);
});

test("the GitHub workflow runs every part", () => {
  const workflow = parse(readText(".github/workflows/ci.yml")) as {
    jobs: { part: { strategy: { matrix: { part: string[] } } } };
  };
  expect(workflow.jobs.part.strategy.matrix.part).toEqual(PARTS.map(({ name }) => name));
});

test("each part of the full run has folders of its own, which exist", () => {
  expect(PARTS.filter(({ tier, own = [] }) => (tier === "full") !== own.length > 0)).toEqual([]);
  expect(PARTS.flatMap(({ own = [] }) => own).filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});
