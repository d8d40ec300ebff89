import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RollingSum } from "./rolling-sum.ts";

const WINDOW_NS = 6_400;
const SLOT_NS = WINDOW_NS / 64;

test("it holds all that came in the last 63 slots and nothing that is older than the window", async () => {
  const step = fc.record({ afterNs: fc.integer({ min: 0, max: 2 * WINDOW_NS }), amount: fc.integer({ max: 1_000 }) });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const sum = new RollingSum(WINDOW_NS);
      const added: { atNs: number; amount: number }[] = [];
      let nowNs = 0;
      for (const { afterNs, amount } of steps) {
        nowNs += afterNs;
        sum.add(nowNs, amount);
        added.push({ atNs: nowNs, amount });
        const slot = (atNs: number): number => Math.floor(atNs / SLOT_NS);
        const within = added.filter(({ atNs }) => slot(nowNs) - slot(atNs) < 64);
        expect(sum.total(nowNs)).toBe(within.reduce((total, each) => total + each.amount, 0));
      }
      expect(sum.total(nowNs + WINDOW_NS)).toBe(0);
    }),
  );
});
