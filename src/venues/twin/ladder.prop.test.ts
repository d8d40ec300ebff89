import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Ladder, UNSEEN } from "./ladder.ts";

const step = fc.record({
  what: fc.constantFrom("add", "addUnseen", "trim", "fill"),
  price: fc.integer({ min: 1, max: 8 }),
  lots: fc.integer({ min: 1, max: 9 }),
});

test("a ladder holds what a map of prices does, best first, and reports every canceled lot", async () => {
  await fc.assert(
    fc.property(fc.constantFrom(0, 1), fc.array(step, { size: "medium" }), (side, steps) => {
      const ladder = new Ladder(side, 3);
      const plain = new Map<number, number>();
      let unreported = 0;
      ladder.onCancel = (_level, _order, lots) => (unreported -= lots);
      for (const [nowNs, { what, price, lots }] of steps.entries()) {
        const [level, before = 0] = [ladder.find(price), plain.get(price)];
        if (what === "add" || what === "addUnseen") ladder.add(price, lots, nowNs, what === "add" ? nowNs : UNSEEN);
        else if (level !== undefined) ladder[what](level, lots);
        if (what === "trim") unreported += Math.min(before, lots);
        plain.set(price, what.startsWith("add") ? before + lots : Math.max(0, before - lots));
      }
      const expected = [...plain].filter(([, lots]) => lots > 0).toSorted(([a], [b]) => (side === 0 ? b - a : a - b));
      expect([ladder.levels.map(({ priceTicks, lots }) => [priceTicks, lots]), unreported]).toEqual([expected, 0]);
    }),
  );
});
