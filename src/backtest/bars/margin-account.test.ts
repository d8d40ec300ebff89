import { describe, expect, test } from "vitest";

import type { MarginTerms } from "./margin-account.ts";
import { keepClearOfLiquidation } from "./quiet-band.ts";
import { MarginAccount } from "./margin-account.ts";

const NO_FEES = { lotUnits: 0, orderUnits: 0, orderUnitsMin: 0 };

/** 10,000 in cash at a leverage of 2. A lot at 100 is worth 200. */
function holding(lots: number, terms: Partial<MarginTerms> = {}): MarginAccount {
  const account = new MarginAccount({
    cashUnits: 10_000,
    tickLotUnits: 2,
    leverage: 2,
    initial: undefined,
    maintenance: { rate: 0.25, lotUnits: 3 },
    hasMarginCalls: true,
    bearsInterest: true,
    converts: undefined,
    ownRateTicks: undefined,
    ...terms,
  });
  account.trade(lots, 100);
  return account;
}

describe.each([
  ["long", 1],
  ["short", -1],
])("%s", (_, sign) => {
  test.each([
    { what: "no fee", lots: 70 },
    { what: "a rebate, which is not spent ahead", millionths: -50_000, lots: 70 },
    { what: "a fee by value", millionths: 50_000, lots: 14_000 / 220 },
    { what: "a fee by lot", fees: { lotUnits: 20 }, lots: 14_000 / 240 },
    { what: "a fee by order", fees: { orderUnits: 300 }, lots: 13_400 / 200 },
    { what: "a least fee", fees: { orderUnitsMin: 500 }, lots: 13_000 / 200 },
    { what: "a fee above the least", fees: { orderUnitsMin: 1, lotUnits: 20 }, lots: 14_000 / 240 },
    { what: "an initial margin", initial: { rate: 0.1, lotUnits: 5 }, lots: 16_000 / 50 - 10 },
  ])("what can be added beside other instruments, with $what", ({ millionths = 0, fees, initial, lots }) => {
    const account = holding(sign * 10, { initial });
    Object.assign(account, { otherProfitUnits: -1_000, otherExposureUnits: 2_000 });
    expect(account.affordableLots(sign, 100, millionths, { ...NO_FEES, ...fees })).toBe(Math.floor(lots));
  });

  test("without equity a position can be closed, and no more", () => {
    const account = holding(sign * 10);
    account.pay(20_000);
    expect([sign, -sign].map((way) => account.affordableLots(way, 100, 0, NO_FEES))).toEqual([0, 10]);
  });

  test.each([10, 90])("the liquidation price of %i lots is the last that covers all margins", (lots) => {
    const account = holding(sign * lots);
    Object.assign(account, { otherProfitUnits: -700, otherMaintenanceUnits: 1_100 });
    const last = account.liquidationTicks;
    const isCovered = (ticks: number): boolean => account.equityAt(ticks) >= account.maintenanceAt(ticks) + 1_100;
    expect([last, last - sign].map(isCovered)).toEqual([true, false]);
    const band = { lowTicks: -Infinity, highTicks: Infinity, untilNs: Infinity };
    keepClearOfLiquidation(band, holding(0, { cashUnits: 0 }));
    keepClearOfLiquidation(band, account);
    expect([band.lowTicks, band.highTicks]).toEqual(sign > 0 ? [last + 2, Infinity] : [-Infinity, last - 2]);
  });

  test.each([
    { lots: 10, cost: 4_400, value: -2_000 - 3 * 2_400, profit: -3 * 4_400 },
    { lots: -4, cost: 1_200, value: -2_000 + 3 * 960, profit: 3 * 160 - 3 * 1_200 },
    { lots: -15, cost: -1_200, value: -2_000 + 3 * 3_600, profit: 3 * 400 + 3 * 1_200 },
  ])("$lots more lots at 120 are exchanged at their own rate of 3", ({ lots, cost, ...earned }) => {
    for (const converts of ["value", "profit"] as const) {
      const account = holding(sign * 10, { converts });
      account.rate = 3;
      account.trade(sign * lots, 120);
      expect([account.costUnits, account.earnedUnits]).toEqual([sign * cost, sign * earned[converts]]);
    }
  });
});

test.each([
  { lots: -10, others: 0, owed: 2_000 },
  { lots: 0, others: 0, owed: 0 },
  { lots: 10, others: 0, owed: 0 },
  { lots: 60, others: 0, owed: 2_000 },
  { lots: 60, others: 4_000, owed: 4_500 },
])("$lots lots beside positions of $others owe $owed", ({ lots, others, owed }) => {
  expect(Object.assign(holding(lots), { otherBorrowingUnits: others }).owedAt(100)).toBe(owed);
  expect(holding(lots, { bearsInterest: false }).owedAt(100)).toBe(0);
});

test("dust counts in the equity and takes buying power, but is no position", () => {
  const account = holding(3);
  expect(account.setDustAside(90)).toBe(3);
  expect(account).toMatchObject({ lots: 0, costUnits: 0, dustCostUnits: 540 });
  expect([account.equityAt(110), account.affordableLots(1, 100, 0, NO_FEES)]).toEqual([10_060, 97]);
  expect(() => account.setDustAside(90)).toThrow("the rest of a long position");
});

test("a pair that is its own rate is exchanged at its price", () => {
  expect(holding(1, { converts: "value", ownRateTicks: 50 }).earnedUnits).toBe(-100);
});
