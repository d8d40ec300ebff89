import { expect, test } from "vitest";

import { Funds } from "./funds.ts";

test("each venue and asset has its own holding, credit and reserve", () => {
  const funds = new Funds(2, 3);
  const lender = new Funds(2, 3);
  const cells = [0, 1].flatMap((venue) => [0, 1, 2].map((asset) => ({ venue, asset, size: 1 + 3 * venue + asset })));
  for (const { venue, asset, size } of cells) {
    funds.setHeld(venue, asset, 100 * size);
    lender.setCredit(venue, asset, 10 * size);
    funds.reserve(venue, asset, 3 * size);
    funds.release(venue, asset, size);
  }
  funds.takeCredit(lender);
  for (const { venue, asset, size } of cells)
    expect([funds.free(venue, asset), funds.credit(venue, asset), funds.reserved(venue, asset)]).toEqual([
      108 * size,
      10 * size,
      2 * size,
    ]);
  expect(() => funds.release(0, 0, 3)).toThrow("no more can be released");
});

test("reserves beyond 2^53 leave no rest, time after time", () => {
  const funds = new Funds(1, 1);
  for (const small of [1, 3]) {
    funds.reserve(0, 0, small);
    funds.reserve(0, 0, 1e18);
    funds.release(0, 0, 1e18);
    expect(funds.reserved(0, 0)).toBe(small);
    funds.release(0, 0, small);
  }
});
