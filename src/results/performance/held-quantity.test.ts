import { expect, test } from "vitest";
import { heldAfter, heldAfterEach, type PositionChange } from "./held-quantity.ts";

/** A sale is negative. A pair is a quantity and the product of the splits so far. */
type Written = number | [qty: number, splitFactor: number];

function fillOf(written: Written, sign: number): PositionChange {
  const [qty, splitFactor] = typeof written === "number" ? [written, undefined] : written;
  return { side: sign * qty > 0 ? "buy" : "sell", qty: Math.abs(qty), splitFactor };
}

test.each<[string, Written[], number[]]>([
  ["no fills", [], []],
  ["an entry, an addition, a cut and an exit", [2, 3, -1, -4], [2, 5, 4, 0]],
  ["a reversal", [2, -5, 3], [2, -3, 0]],
  ["the two fills of a roll", [2, -2, 2], [2, 0, 2]],
  ["fractions that leave a residue, and a new entry", [0.1, 0.2, -0.3, 0.001], [0.1, 0.1 + 0.2, 0, 0.001]],
  ["a sale that leaves dust", [1, -(1 - 2 ** -27)], [1, 2 ** -27]],
  ["tiny quantities", [2 ** -40, 2 ** -40], [2 ** -40, 2 ** -39]],
  ["a sale that leaves one lot of billions", [2e9, 1 - 2e9, -1], [2e9, 1, 0]],
  ["a split of 4 for 1", [10, [-20, 4], [-20, 4]], [10, 5, 0]],
  ["two splits", [10, [4, 2], [-72, 6]], [10, 12, 0]],
  ["a reverse split whose rest is paid out", [100, [-(100 / 3 - 33), 1 / 3], [-33, 1 / 3]], [100, 99, 0]],
])("the positions after %s, long and short", (_, written, expected) => {
  for (const sign of [1, -1]) {
    const fills = written.map((each) => fillOf(each, sign));
    // Adding 0 turns -0 into 0.
    expect(heldAfterEach(fills)).toEqual(expected.map((qty) => sign * qty + 0));
  }
});

test("a single fill counts in the shares of its own day", () => {
  expect(heldAfter(40, fillOf([-10, 4], 1))).toBe(30);
});
