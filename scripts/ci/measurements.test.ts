import { expect, test } from "vitest";

import { madeUpProject } from "../suites/made-up-project.ts";
import { COSTS_FILE, readCosts, writeCosts } from "./costs.ts";
import { parseMeasurements, renewedCosts, understatedRows } from "./measurements.ts";

const ROWS = [10, 10, 10, 10, 10, 0.2].map((cpuSeconds, index) => {
  return { file: `${index}.test.ts`, tier: "landing", part: "simulated", cpuSeconds } as const;
});

function measured(...seconds: number[]) {
  return parseMeasurements(seconds.map((each, index) => `${index}.test.ts\t${each}\n`).join(""), ROWS);
}

test.each([
  ["a machine that is five times slower", [50, 50, 50, 50, 50, 1], []],
  ["three times a row and 15 s", [45, 10, 10, 10, 10, 15], []],
  ["more than that", [46, 10, 10, 10, 10, 16], ["0.test.ts", "5.test.ts"]],
  ["more than that, on a fast machine", [23, 5, 5, 5, 5, 0.1], ["0.test.ts"]],
])("the check of the rows judges %s", (_, seconds, understated) => {
  expect(understatedRows(measured(...seconds)).map(({ row }) => row.file)).toEqual(understated);
});

test.each([
  ["neither for a slow machine nor for noise", [20, 24, 17, 20, 20, 2], [10, 10, 10, 10, 10, 0.2]],
  ["at the speed of the other rows", [60, 4, 20, 20, 20, 8], [30, 2, 10, 10, 10, 4]],
  ["as measured, if there are too few to tell the speed", [30, 30], [30, 30, 10, 10, 10, 0.2]],
])("rows are renewed %s", (_, seconds, renewed) => {
  expect(renewedCosts(ROWS, measured(...seconds)).map(({ cpuSeconds }) => cpuSeconds)).toEqual(renewed);
});

test("the table is read as it was written", () => {
  const root = madeUpProject({ [COSTS_FILE]: "" });
  writeCosts(root, ROWS.toReversed());
  expect(readCosts(root)).toEqual(ROWS);
});

test.each([
  ["a.test.ts commit commit 1", "with tabs between them"],
  ["a.test.ts\tfull\tnowhere\t1", '"nowhere" is not one of the parts'],
  ["a.test.ts\tcommit\tsimulated\t1", "expected the tier landing"],
  ["a.test.ts\tlanding\tlint\t1", "the part lint cannot run a.test.ts"],
  ["test_a.py\tcommit\tcommit\t1", "the part commit cannot run test_a.py"],
  ["a.test.ts\tcommit\tcommit\t-1", "expected CPU seconds"],
])("the row %j is refused with its line", (row, problem) => {
  const root = madeUpProject({ [COSTS_FILE]: `b.test.ts\tcommit\tcommit\t0.1\r\n${row}\n` });
  expect(() => readCosts(root)).toThrow(new RegExp(`^test/costs.tsv:2: .*${problem}`));
});
