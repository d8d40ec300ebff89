import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RunsFolder } from "../../../testing/recorded-run.ts";
import { type CsvFile, csvRow, RepeatedCells, writeCsv } from "./csv-file.ts";

const SAMPLES = { numRuns: 20_000, seed: 57 };

/** Writes each value twice in a row of its own. They fill several pieces. */
function expectRows<Value>(
  values: readonly Value[],
  add: (file: CsvFile, value: Value) => void,
  plainCell: (value: Value) => string,
): void {
  using folder = new RunsFolder();
  const path = join(folder.path, "table.csv");
  writeCsv(path, ["a", "b"], (file) => {
    for (const value of values) {
      add(file, value);
      add(file, value);
      file.endRow();
    }
  });
  const written = readFileSync(path, "utf8").split("\n");
  const expected = `a,b\n${values.map((value) => `${plainCell(value)},${plainCell(value)}\n`).join("")}`.split("\n");
  const firstWrong = expected.findIndex((line, at) => line !== written[at]);
  expect(written[firstWrong]).toBe(expected[firstWrong]);
  expect(written).toHaveLength(expected.length);
}

test("numbers are written with fourteen digits, exactly as JavaScript rounds them", async () => {
  const exponent = fc.integer({ min: -24, max: 3 });
  const withExponent = (digits: fc.Arbitrary<string | number>): fc.Arbitrary<number> =>
    fc
      .tuple(fc.constantFrom("", "-"), digits, exponent)
      .map(([sign, text, power]) => Number(`${sign}${text}e${power}`));
  const fourteen = fc.noBias(fc.integer({ min: 1e13, max: 1e14 - 1 }));
  const numbers = fc.oneof(
    fc.double(),
    fc.integer(),
    withExponent(fc.nat()),
    withExponent(fc.tuple(fourteen, fc.nat()).map((parts) => parts.join("."))),
    withExponent(fourteen.map((digits) => `${digits}.5`)),
    withExponent(fc.nat(999).map((rest) => `99999999999999.${rest}`)),
  );
  expectRows(
    [0, -0, NaN, Infinity, 1e-6, 1e14, ...(await fc.sample(numbers, SAMPLES))],
    (file, value) => file.number(value),
    (value) => (Number.isFinite(value) ? String(Number(value.toPrecision(14))) : ""),
  );
});

test("times are written as in ISO 8601, with milliseconds only where there are some", async () => {
  const seconds = fc.noBias(fc.integer({ min: -1e10, max: 3e11 }));
  const times = fc.tuple(seconds, fc.constantFrom(0, 0.5, -0.25, 7, 120, 999)).map(([whole, ms]) => 1_000 * whole + ms);
  expectRows(
    [0, 86_399_999.9, 86_400_000, ...(await fc.sample(times, SAMPLES))],
    (file, timeMs) => file.time(timeMs),
    (timeMs) => new Date(timeMs).toISOString().replace(".000", ""),
  );
});

test("texts of any length are quoted and disarmed as in `csvRow`", async () => {
  const texts = fc.string({ unit: fc.constantFrom("a", "b", "1", " ", "é", "😀", ...'=+-@\t\r\n",'.split("")) });
  expectRows(
    ["x".repeat(200_000), "é".repeat(100_000), ...(await fc.sample(texts, SAMPLES))],
    (file, text) => file.text(text),
    (text) => csvRow([text]),
  );
});

test("cells that are encoded once are written as any others", () => {
  const texts = ["", "a", "abc", "four", "=1+1", 'a "b", c', "Zürich 😀", "x".repeat(131_040), "é".repeat(200_000)];
  expectRows(
    [...texts, ...texts.toReversed()],
    (file, text) => file.repeated(new RepeatedCells([text, "b"])),
    (text) => csvRow([text, "b"]),
  );
});
