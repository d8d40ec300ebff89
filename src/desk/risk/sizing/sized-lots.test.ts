import { expect, test } from "vitest";

import { Side } from "../../../model/side.ts";
import { riskStage } from "../../../testing/desk/risk-stage.ts";
import { sizedLots } from "./sized-lots.ts";

test("a size is reckoned from the desk's equity, and never more than the instrument takes in one order", () => {
  const { desk } = riskStage();
  const order = { market: 0, side: Side.buy, priceTicks: 100, stopTicks: undefined };
  const { tickLotUnits, instrument } = desk.listing.markets[0].listed;
  desk.equity.open(desk.scopes.portfolio.number, 1_000 * 100 * tickLotUnits);
  expect(sizedLots(desk, { kind: "fixedFraction", fraction: 0.1 }, order)).toBe(100);
  expect(sizedLots(desk, { kind: "fixedFraction", fraction: 0.1 }, { ...order, stopTicks: 80 })).toBe(500);
  // A sale with a very low limit is sized at the bid of 99, not a hundred times larger.
  const cheap = { ...order, side: Side.sell, priceTicks: 1 };
  expect(sizedLots(desk, { kind: "fixedFraction", fraction: 0.1 }, cheap)).toBe(101);
  desk.equity.open(desk.scopes.portfolio.number, 1e15);
  expect(sizedLots(desk, { kind: "fixedFraction", fraction: 1 }, order)).toBe(instrument.qtyLotsMax);
});
