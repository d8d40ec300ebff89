import { expect, test } from "vitest";
import { type FeeSchedule, NO_FEES } from "../../../market/fees.ts";
import { finishingCost } from "./finishing-cost.ts";

const REST = { side: "buy", lots: 10, midTicks: 98, touchTicks: 100, lastFillTicks: undefined } as const;
const TERMS = { resting: [{ priceTicks: 100, lots: 10 }], fees: NO_FEES, tickLotUnits: 2, orderLots: 4 };

// The spread alone costs 20, and the ten lots need three orders.
test.each<[Partial<FeeSchedule>, number]>([
  [{ takerMillionths: -10_000 }, 20],
  [{ tiers: [{ volumeUnits: 1, makerMillionths: 0, takerMillionths: 10_000 }] }, 30],
  [{ fixed: { lotUnits: 2, orderUnits: 4, orderUnitsMin: 0 } }, 36],
  [{ fixed: { lotUnits: 2, orderUnits: 0, orderUnitsMin: 20 } }, 50],
])("with the fees %j, finishing costs %i", (fees, cost) => {
  expect(finishingCost(REST, { ...TERMS, fees: { ...NO_FEES, ...fees } })).toBe(cost);
});

test("lots beyond the book cost more than its last level and than the learner's last fill", () => {
  expect(finishingCost({ ...REST, lots: 15 }, TERMS)).toBe(20 + 5 * 3);
  expect(finishingCost({ ...REST, lastFillTicks: 108 }, { ...TERMS, resting: [] })).toBe(10 * 15);
});
