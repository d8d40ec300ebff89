import { expect, test } from "vitest";
import { Side } from "../../model/side.ts";
import { splitFill } from "./split-fill.ts";
import type { VenueFill } from "./venue-fill.ts";

const FILL: VenueFill = {
  market: 0,
  fillId: "1",
  clientOrderId: "~1",
  side: Side.sell,
  priceTicks: 100,
  qtyLots: 3,
  feeAsset: 1,
  feeUnits: 0,
  liquidity: "taker",
  venueTimeNs: 0,
};

test.each([
  { units: 9, lots: 1, shares: [3, 6] },
  { units: 10, lots: 2, shares: [6, 4] },
  { units: -10, lots: 2, shares: [-6, -4] },
  { units: 1, lots: 1, shares: [0, 1] },
  { units: 10, lots: 3, shares: [10, 0] },
  { units: 2 ** 53 - 1, lots: 2, shares: [6_004_799_503_160_660, 3_002_399_751_580_331] },
])("$lots of 3 lots split each fee of $units into $shares", ({ units, lots, shares }) => {
  const otherFees = [{ feeAsset: 2, feeUnits: units, feeQuoteUnits: units }];
  const { part, rest } = splitFill({ ...FILL, feeUnits: units, otherFees }, lots);
  expect([part.qtyLots, rest.qtyLots]).toEqual([lots, 3 - lots]);
  expect([part.feeUnits, rest.feeUnits]).toEqual(shares);
  expect([part.otherFees, rest.otherFees]).toEqual(
    shares.map((share) => [{ feeAsset: 2, feeUnits: share, feeQuoteUnits: share }]),
  );
});

test.each([0, 4])("a fill of 3 lots has no part of %i", (lots) => {
  expect(() => splitFill(FILL, lots)).toThrow("some of its fill's lots");
});
