import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FINEST_DECIMALS, finestText, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import { OrderBounds } from "./order-bounds.ts";

const grid = fc.constantFrom("1", "25", "0.5", "0.01", "0.00025", "0.00000001");
const steps = fc.oneof(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 1, max: 2 ** 31 }));
/** A bound is absent, or lies at the order's own value or just beside it. */
const bound = fc.constantFrom(undefined, undefined, 0n, -1n, 1n);

test("an order breaks the same bound in ticks and lots as in the exchange's decimals", async () => {
  const met = new Set<string | undefined>();
  const order = fc.record({ tick: grid, lot: grid, ticks: steps, lots: steps, isReduceOnly: fc.boolean() });
  const terms = fc.record({ multiplier: fc.constantFrom("1", "12.5"), exemptsReduceOnly: fc.boolean() });
  const bounds = fc.array(bound, { minLength: 6, maxLength: 6 });
  await fc.assert(
    fc.property(order, terms, bounds, ({ tick, lot, ticks, lots, isReduceOnly }, more, gaps) => {
      const grids = { tick: decimalGrid(tick), lot: decimalGrid(lot) };
      const [price, qty] = [formatOnGrid(ticks, grids.tick), formatOnGrid(lots, grids.lot)];
      const values = [[price], [qty], [price, qty, more.multiplier]].map((each) =>
        nearestUnits(FINEST_DECIMALS, ...each),
      );
      const [minPrice, maxPrice, minQty, maxQty, minNotional, maxNotional] = gaps.map((gap, at) =>
        gap === undefined ? undefined : finestText(values[at >> 1] + gap),
      );
      const limits = { minPrice, maxPrice, minQty, maxQty, minNotional, maxNotional };
      const filters = { symbol: "A", base: "A", quote: "B", tick, lot, ...more, ...limits };
      const isExempt = isReduceOnly && more.exemptsReduceOnly;
      const expected = [
        (gaps[0] === 1n || gaps[1] === -1n) && "invalidPrice",
        (gaps[2] === 1n || gaps[3] === -1n) && "invalidQty",
        gaps[4] === 1n && !isExempt && "minNotional",
        gaps[5] === -1n && "notionalLimit",
      ].find((reason) => reason !== false);
      const own = new OrderBounds(grids, filters);
      expect([own.brokenBy(ticks, lots, isReduceOnly), own.isSmall(ticks, lots)]).toEqual([expected, gaps[4] === 1n]);
      met.add(expected);
    }),
    { numRuns: 500 },
  );
  expect(met.size).toBe(5);
});
