import { expect, test } from "vitest";

import { numberOf, unitsOf } from "./agent-calls.ts";

test.each([
  ["USDC", 0.1 + 0.7, 800_000n],
  ["USDC", 1.0000019, 1_000_001n],
  ["USDC", 1e-7, 0n],
  ["USDC", 1e21, 10n ** 27n],
  ["WETH", 0.1, 10n ** 17n],
  ["WETH", "1.000000000000000001", 10n ** 18n + 1n],
] as const)("%s: the amount %j is %i units", (symbol, amount, units) => {
  expect(unitsOf("qty", symbol, amount)).toBe(units);
});

test.each(["1.0000001", "-1", "1e3", ""])("the text %j is no amount of USDC", (text) => {
  expect(() => unitsOf("qty", "USDC", text)).toThrow("qty: expected an amount of USDC with at most 6 decimals");
});

test("an agent can spend the balance that it has read", () => {
  expect(unitsOf("qty", "WETH", numberOf("WETH", 19_999_999_999_999_999_999n))).toBe(19_999_999_999_999_900_000n);
  expect(unitsOf("qty", "USDC", numberOf("USDC", 999_999_999_999_999n))).toBe(999_999_999_999_999n);
});
