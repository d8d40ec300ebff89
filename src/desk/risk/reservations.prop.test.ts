import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Side } from "../../model/side.ts";
import { ANN, riskStage } from "../../testing/desk/risk-stage.ts";

/** Up to ten million dollars on a grid of 1e-7 by 1e-8, where 2^53 units are nine dollars. */
const order = fc.record({
  unitsOfLot: fc.integer({ min: 1, max: 1e8 }),
  leavesLots: fc.integer({ min: 1, max: 1e14 }),
  fillLots: fc.integer({ min: 1, max: 1e14 }),
});

test("reservations beyond 2^53 units stay within a rounding of the exact sum, and leave no rest", async () => {
  await fc.assert(
    fc.property(fc.array(order, { minLength: 1, maxLength: 20 }), (orders) => {
      const { desk, engine } = riskStage();
      const { reservations } = engine;
      const check = (): void => {
        const exact = reservations.all.reduce(
          (sum, [, { terms }]) => sum + BigInt(terms.leavesLots) * BigInt(terms.unitsOfLot),
          0n,
        );
        expect(Math.abs(Number(BigInt(desk.funds.reserved(0, 1)) - exact))).toBeLessThanOrEqual(
          Number(exact) * Number.EPSILON,
        );
      };
      const place = { agent: ANN, venue: 0, market: 0, side: Side.buy, asset: 1, instead: undefined };
      for (const [number, { fillLots, ...terms }] of orders.entries()) {
        reservations.add(number, { ...place, terms: { ...terms, priceTicks: 1 } });
        reservations.reduce(number >> 1, fillLots);
        check();
      }
      for (const number of orders.keys()) {
        reservations.close(number);
        check();
      }
    }),
  );
});
