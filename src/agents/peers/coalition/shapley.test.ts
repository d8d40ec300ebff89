import { expect, test } from "vitest";

import { apportion } from "../apportion.ts";
import { isSound } from "./deal.ts";
import { shareProfit } from "./joint-trade.ts";
import { shapleyValues } from "./shapley.ts";

test("twelve airlines share each stretch of a runway among those that need it", () => {
  // Member i needs i + 1 stretches, and each costs the least common multiple of 1 to 12.
  const { numerators, denominator } = shapleyValues(12, (subset) => 27_720 * (32 - Math.clz32(subset)));
  let share = 0n;
  expect(numerators).toEqual(numerators.map((_, member) => (share += 27_720n / BigInt(12 - member)) * denominator));
});

test("thirteen members are refused", () => {
  expect(() => shapleyValues(13, () => 0)).toThrow("expected 1 to 12 members, found 13");
});

const legsOf = (...rows: [number, number][]) =>
  rows.map(([lots, priceTicks], index) => ({ member: `m${index}`, lots, priceTicks }));

test("the only buyer gets two thirds, two equal sellers a sixth each, and an idle member nothing", () => {
  expect(shareProfit(legsOf([10, 100], [-10, 106], [-10, 106], [0, 100]))).toEqual([40, 10, 10, 0]);
});

test("rounding keeps the sum, of losses too", () => {
  expect(apportion({ numerators: [10n, 10n, 10n], denominator: 3n })).toEqual([4, 3, 3]);
  expect(apportion({ numerators: [-7n, -1n, 8n], denominator: 5n })).toEqual([-1, 0, 1]);
});

test.each([
  ["balanced", legsOf([10, 100], [-4, 101], [-6, 102]), true],
  ["unbalanced", legsOf([10, 100], [-9, 101]), false],
  ["too large", legsOf([11, 100], [-11, 101]), false],
  ["unprofitable", legsOf([10, 100], [-10, 100]), false],
])("soundness of terms that are %s", (_, legs, expected) => {
  expect(isSound({ legs, expiresNs: 0 }, 10)).toBe(expected);
});
