import { expect, test } from "vitest";

import { type ChainMarket, planArbitrage } from "./arbitrage.ts";

const USDC = 10n ** 6n;
const LIMITS = { budget: 1_000_000n * USDC, fixedCost: 0n, swapFeeBps: 0n };

function market(price: bigint): ChainMarket {
  const reserves = { reserve0: 1000n * 10n ** 18n, reserve1: 1000n * price * USDC };
  return { base: "0x1", quote: "0x2", pool: { version: 2, address: "0x3", token0: "0x1", token1: "0x2", ...reserves } };
}

test("the size is the closed-form optimum for two V2 pools", () => {
  const plan = planArbitrage([market(2600n), market(2500n)], LIMITS)!;
  const optimum = (0.997 * Math.sqrt(2_500_000 * 2_600_000) - 2_500_000) / (0.997 * 1.997);
  expect(plan.buyIn).toBe(1);
  expect(Number(plan.spent / USDC) / optimum).toBeCloseTo(1, 3);
});

test("the budget caps the size", () => {
  const { spent } = planArbitrage([market(2500n), market(2600n)], { ...LIMITS, budget: 100n * USDC })!;
  expect(spent).toBeLessThanOrEqual(100n * USDC);
  expect(spent).toBeGreaterThan(99n * USDC);
});

test.each([{ fixedCost: 400n * USDC }, { swapFeeBps: 170n }])(
  "there is no plan if costs exceed the gain: %o",
  (costs) => {
    expect(planArbitrage([market(2500n), market(2600n)], { ...LIMITS, ...costs })).toBeUndefined();
  },
);
