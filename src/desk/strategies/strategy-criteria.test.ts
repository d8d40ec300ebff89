import { expect, test } from "vitest";
import { brokenCriterion } from "./strategy-criteria.ts";
import type { StrategyScore } from "../model/entries/score-entry.ts";

const SCORE: StrategyScore = {
  orders: 50,
  rejected: 5,
  orderedLots: 1_000,
  filledLots: 400,
  fills: 40,
  paidBeyond: 30,
  valueAtMid: 100_000,
};

test.each([
  ["a loss at its limit", { lossMax: 70 }, { reason: "loss", limit: 70, found: 70 }],
  ["a loss within it", { lossMax: 71 }, undefined],
  ["too few fills", { fillRateMin: 400_001 }, { reason: "fillRate", limit: 400_001, found: 400_000 }],
  ["enough fills", { fillRateMin: 400_000 }, undefined],
  ["too much slippage", { slippageMax: 299 }, { reason: "slippage", limit: 299, found: 300 }],
  ["slippage within its limit", { slippageMax: 300 }, undefined],
  ["too many errors", { errorRateMax: 99_999 }, { reason: "errorRate", limit: 99_999, found: 100_000 }],
  ["errors within their limit", { errorRateMax: 100_000 }, undefined],
])("%s", (_name, limits, expected) => {
  const criteria = { ordersMin: 50, ...limits };
  const found = brokenCriterion(criteria, SCORE, -70);
  if (expected === undefined) expect(found).toBeUndefined();
  else {
    expect(found).toMatchObject({ reason: expected.reason, limit: expected.limit });
    expect(found?.found).toBeCloseTo(expected.found, 6);
  }
});

test("ratios need a minimum of orders, but losses count at once", () => {
  const criteria = { lossMax: 70, fillRateMin: 900_000, ordersMin: 51 };
  expect(brokenCriterion(criteria, SCORE, 0)).toBeUndefined();
  expect(brokenCriterion(criteria, SCORE, -70)?.reason).toBe("loss");
});

test("a strategy that has done nothing has met everything", () => {
  const nothing = { orders: 0, rejected: 0, orderedLots: 0, filledLots: 0, fills: 0, paidBeyond: 0, valueAtMid: 0 };
  const criteria = { lossMax: 1, fillRateMin: 1e6, slippageMax: 0, errorRateMax: 0, ordersMin: 1 };
  expect(brokenCriterion(criteria, nothing, 0)).toBeUndefined();
});
