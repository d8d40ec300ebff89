import * as fc from "fast-check";
import { expect, test } from "vitest";

import type { PositionSize } from "./position-size.ts";
import { lotsOf } from "./position-size.ts";

const share = fc.double({ min: 0, max: 1, noNaN: true });
const size: fc.Arbitrary<PositionSize> = fc.oneof(
  fc.record({ kind: fc.constant("fixedFraction" as const), fraction: share }),
  fc.record({ kind: fc.constant("volatilityTarget" as const), dailyVolatility: share }),
  fc.record({
    kind: fc.constant("kelly" as const),
    winProbability: share,
    payoff: fc.double({ min: 0.01, max: 100, noNaN: true }),
    fractionMax: share,
  }),
);
const facts = fc.record({
  equity: fc.integer({ min: -1e9, max: 1e12 }),
  unitsOfLot: fc.integer({ min: 1, max: 1e9 }),
  riskOfLot: fc.option(fc.integer({ min: 1, max: 1e9 }), { nil: undefined }),
  volatilityMillionths: fc.integer({ min: 0, max: 1e6 }),
});

test("one lot more would be too many, and never is what is at risk more than the share that was given", async () => {
  await fc.assert(
    fc.property(size, facts, (wanted, known) => {
      const lots = lotsOf(wanted, known);
      expect(Number.isSafeInteger(lots) && lots >= 0).toBe(true);
      if (wanted.kind === "volatilityTarget") return;
      const most = wanted.kind === "kelly" ? wanted.fractionMax : wanted.fraction;
      const ofLot = known.riskOfLot ?? known.unitsOfLot;
      expect(lots * ofLot).toBeLessThanOrEqual(Math.max(0, known.equity * most) * (1 + 1e-12));
      if (wanted.kind === "fixedFraction")
        expect((lots + 1) * ofLot).toBeGreaterThan(known.equity * most * (1 - 1e-12));
    }),
  );
});

test("size never falls with more equity, and never rises with more risk per lot", async () => {
  await fc.assert(
    fc.property(size, facts, fc.integer({ min: 0, max: 1e9 }), (wanted, known, more) => {
      const lots = lotsOf(wanted, known);
      expect(lotsOf(wanted, { ...known, equity: known.equity + more })).toBeGreaterThanOrEqual(lots);
      const { unitsOfLot, riskOfLot = unitsOfLot } = known;
      const dearer = { ...known, unitsOfLot: unitsOfLot + more, riskOfLot: riskOfLot + more };
      expect(lotsOf(wanted, dearer)).toBeLessThanOrEqual(lots);
    }),
  );
});
