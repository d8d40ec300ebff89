import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ALLOCATION_RULES } from "./allocation-rules.ts";
import { duesOf, startingShares, transfersOf } from "./swarm-capital.ts";

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
const weight = fc.oneof(fc.constant(0), fc.double({ min: 1e-6, max: 1e6, noNaN: true }));
const member = fc.record({
  weight,
  equityUnits: fc.integer({ min: -1_000, max: 1e14 }),
  freeUnits: fc.double({ min: -1e3, max: 1e14, noNaN: true }),
  returns: fc.record({
    sum: fc.double({ min: -1, max: 1, noNaN: true }),
    squares: fc.double({ min: 0, max: 1, noNaN: true }),
  }),
});

test.each([
  [10_000, [1, 1, 1], [3_333.33, 3_333.34, 3_333.33]],
  [5_000, [2, 1, 0], [3_333.33, 1_666.67, 0]],
  [0.5, [1, 3], [0.125, 0.375]],
  [1_234.567_891, [0, 7], [0, 1_234.567_891]],
])("%d at weights of %j", (cash, weights, shares) => {
  expect(startingShares(cash, weights)).toEqual(shares);
});

test("transfers add up to nothing, and stay within each member's due and free cash", async () => {
  await fc.assert(
    fc.property(
      fc.array(member, { minLength: 1, maxLength: 8 }),
      fc.constantFrom(...ALLOCATION_RULES),
      (members, rule) => {
        const dues = duesOf(members, rule);
        const transfers = transfersOf(
          dues,
          members.map(({ freeUnits }) => freeUnits),
        );
        expect([sum(dues), sum(transfers)]).toEqual([0, 0]);
        for (const [at, { equityUnits, freeUnits }] of members.entries()) {
          expect(Number.isInteger(transfers[at])).toBe(true);
          expect(0 - dues[at]).toBeLessThanOrEqual(Math.max(0, equityUnits));
          expect(transfers[at]).toBeLessThanOrEqual(Math.max(0, dues[at]));
          expect(0 - transfers[at]).toBeLessThanOrEqual(Math.max(0, Math.min(0 - dues[at], freeUnits)));
        }
        expect(
          transfersOf(
            dues,
            dues.map(() => Infinity),
          ),
        ).toEqual(dues);
      },
    ),
  );
});
