import * as fc from "fast-check";
import { expect, test } from "vitest";
import { TradeResults } from "./trade-results.ts";

/** Books steps of [lots, price, fee for each lot], from a position. */
function book(results: TradeResults, steps: readonly (readonly number[])[], fromLots = 0) {
  let heldLots = fromLots;
  for (const [at, [lots, lotPrice, lotFee]] of steps.entries())
    results.add({ atNs: at + 1, lots, heldLots: (heldLots += lots), lotPrice, lotFee, tradeId: String(at) });
  return results;
}

test("a trade's net is its cash flow, and a checkpoint changes no bit of it", async () => {
  const step = fc.tuple(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 900, max: 1_100 }), fc.nat(9));
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1 }), fc.constantFrom(1, -1), (entries, sign) => {
      // Each entry is followed by an exit of a part of it.
      const steps = entries.flatMap(([lots, price, fee]) => [
        [sign * (lots + 3), price / 10, fee / 100],
        [-sign * lots, price / 9, fee / 100],
      ]);
      const heldLots = sign * 3 * entries.length;
      const last = [-heldLots, 101.3, 0.07];
      const open = book(new TradeResults(), steps);
      const restored = new TradeResults(JSON.parse(JSON.stringify(open.trades)) as typeof open.trades, heldLots);
      const [{ net }] = book(open, [last], heldLots).closed;
      const cash = [...steps, last].reduce((sum, [lots, price, fee]) => sum - lots * price - Math.abs(lots) * fee, 0);
      expect(net).toBeCloseTo(cash, 6);
      expect(book(restored, [last], heldLots).closed[0].net).toBe(net);
    }),
  );
});

test.each([
  // 10 bought at 100 and 4 sold at 110, with a fee of 0.1 each, and 2 paid in funding since.
  { heldLots: 6, gain: -561.4, heldCost: 602.6, net: 156 },
  { heldLots: -6, gain: 558.6, heldCost: -597.4, net: -164 },
])("an open trade that 0.4.0 has stored, of $heldLots lots, goes on", ({ heldLots, gain, heldCost, net }) => {
  const results = new TradeResults([{ openedNs: 0, gain, heldCost, funding: 2 }], heldLots);
  expect(results.heldCost).toBeCloseTo(heldCost, 9);
  expect(book(results, [[-heldLots, 120, 0.1]], heldLots).closed[0].net).toBeCloseTo(net, 9);
});

test("a trade is whole though the exchange has changed the size of a lot", () => {
  const results = book(new TradeResults(), [[10, 100, 0]]);
  expect(book(results, [[-100, 11, 0]], 100).closed[0].net).toBeCloseTo(100, 9);
});
