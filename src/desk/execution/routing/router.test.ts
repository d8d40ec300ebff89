import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

import { NS_PER_MINUTE } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import type { Offer } from "./router.ts";
import { latencyMillionths, restingMarket, takingRoutes } from "./router.ts";

/** `100 x 5 +20` is five lots at 100 that cost 20 millionths on top. */
function offers(...texts: readonly string[]): readonly Offer[] {
  return texts.map((text, market) => {
    const [touchTicks, touchLots, taking = 0, resting = 0] = text.split(/ x | \+| \//).map(Number);
    return { market, touchTicks, touchLots, takingMillionths: taking, restingMillionths: resting };
  });
}

describe("an order that takes goes", () => {
  const buy = (lots: number, limitTicks?: number) => ({ side: Side.buy, lots, limitTicks });
  const sell = (lots: number, limitTicks?: number) => ({ side: Side.sell, lots, limitTicks });
  test.each([
    ["where it is cheapest", buy(5), offers("10000 x 9", "9999 x 9"), ["5 at 1"]],
    ["on to the next when that is used up", buy(12), offers("10000 x 9", "9999 x 9"), ["9 at 1", "3 at 0"]],
    ["no further than its limit", buy(12, 9_999), offers("10000 x 9", "9999 x 9"), ["9 at 1"]],
    ["where fees make up for the price", buy(5), offers("10000 x 9 +50", "9999 x 9 +200"), ["5 at 0"]],
    ["for a sale where most is left after fees", sell(5), offers("10000 x 9 +200", "9999 x 9 +50"), ["5 at 1"]],
    ["for a sale down to its limit", sell(12, 10_000), offers("10000 x 9", "9999 x 9"), ["9 at 0"]],
    ["nowhere without liquidity", buy(5), offers("0 x 0", "0 x 0"), []],
  ])("%s", (_, order, from, expected) => {
    expect(takingRoutes(order, from).map(({ lots, market }) => `${lots} at ${market}`)).toEqual(expected);
  });
});

test("parts never pass the order, what is shown, or the limit, and no cheaper lot is left behind", async () => {
  const offer = fc.record({
    touchTicks: fc.integer({ min: 0, max: 20 }),
    touchLots: fc.integer({ min: 0, max: 20 }),
    takingMillionths: fc.integer({ min: -1_000, max: 100_000 }),
    restingMillionths: fc.constant(0),
  });
  const order = fc.record({
    side: fc.constantFrom(Side.buy, Side.sell),
    lots: fc.integer({ min: 1, max: 60 }),
    limitTicks: fc.option(fc.integer({ min: 1, max: 20 }), { nil: undefined }),
  });
  await fc.assert(
    fc.property(order, fc.array(offer, { maxLength: 5 }), (wanted, drawn) => {
      const from = drawn.map((each, market) => ({ ...each, market }));
      const routes = takingRoutes(wanted, from);
      const sign = wanted.side === Side.buy ? 1 : -1;
      const cost = ({ touchTicks, takingMillionths }: Offer) => touchTicks * (sign + takingMillionths / 1e6);
      const taken = (market: number) => routes.find((route) => route.market === market)?.lots ?? 0;
      const open = from.filter(
        ({ touchTicks, touchLots }) =>
          touchTicks * touchLots > 0 && sign * touchTicks <= sign * (wanted.limitTicks ?? sign * Infinity),
      );
      const shown = open.reduce((sum, { touchLots }) => sum + touchLots, 0);
      expect(routes.reduce((sum, { lots }) => sum + lots, 0)).toBe(Math.min(shown, wanted.lots));
      for (const used of open.filter(({ market }) => taken(market) > 0)) {
        expect(taken(used.market)).toBeLessThanOrEqual(used.touchLots);
        for (const other of open) if (cost(other) < cost(used)) expect(taken(other.market)).toBe(other.touchLots);
      }
    }),
  );
});

test("an order rests where that costs least", () => {
  expect(restingMarket(offers("1 x 1 +0 /5", "1 x 1 +0 /-2", "1 x 1 +0 /-2"))).toBe(1);
  expect(restingMarket([])).toBeUndefined();
});

test("a late order's mean loss matches the normal distribution", () => {
  // By the midpoint rule, of the part of the returns that is against it.
  let mean = 0;
  for (let x = 0.0005; x < 8; x += 0.001) mean += (x * Math.exp((-x * x) / 2) * 0.001) / Math.sqrt(2 * Math.PI);
  expect(latencyMillionths(1_000, NS_PER_MINUTE)).toBeCloseTo(1_000 * mean, 2);
  expect(latencyMillionths(1_000, NS_PER_MINUTE / 4)).toBeCloseTo(500 * mean, 2);
});
