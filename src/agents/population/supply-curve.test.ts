import { expect, test } from "vitest";
import { createInstrument } from "../../model/instrument.ts";
import { SupplyCurve } from "./supply-curve.ts";

const INSTRUMENT = createInstrument({ symbol: "ACME", base: "ACME", quote: "USD", tick: "0.01", lot: "1" });
const SHAPE = { levels: 2, sizeLots: 100, leanTicks: 10, leanExponent: 0.5, linearOrders: 1 };

function fitted(heldLots: number, shape = SHAPE): SupplyCurve {
  const curve = new SupplyCurve(INSTRUMENT, shape);
  curve.fit(heldLots, shape);
  return curve;
}

test("each order leans for the inventory that its fill would leave", () => {
  const curve = fitted(200);
  expect(curve.lots).toEqual([100, 300]);
  expect(curve.lean).toBeCloseTo(20 / 5 ** 0.25, 12);
  expect(curve.bidLeans).toEqual([fitted(300).lean, fitted(600).lean]);
  expect(curve.askLeans).toEqual([fitted(100).lean, fitted(-200).lean]);
});

test.each(Object.keys(SHAPE) as (keyof typeof SHAPE)[])("it follows a change of the inventory, and of %s", (key) => {
  const shape = { ...SHAPE };
  const curve = fitted(0, shape);
  curve.fit(200, shape);
  expect(curve).toEqual(fitted(200));
  shape[key] *= 2;
  curve.fit(200, shape);
  expect(curve).toEqual(fitted(200, shape));
});
