import { expect, test } from "vitest";

import { TimeInForce } from "../../model/order-flags.ts";
import { intentOf, riskStage } from "../../testing/desk/risk-stage.ts";

test("a denial reports the limit, where it is set, and what was found", () => {
  const { engine } = riskStage([["strategy", "makers", "orderLotsMax", 7]]);
  const decision = engine.decide(intentOf({ timeInForce: TimeInForce.FOK }), 0);
  expect(decision.finding).toMatchObject({ limit: 7, found: 10, scope: { kind: "strategy", name: "makers" } });
  const nonsense = engine.decide(intentOf({ market: 7 }), 0);
  expect(nonsense.finding).toEqual({ scope: undefined, limit: 0, found: 0 });
});

test("a reduced order names the check that reduced it", () => {
  const { engine } = riskStage([["agent", "ann", "positionLotsMax", 3]]);
  expect(engine.decide(intentOf(), 0)).toMatchObject({ kind: "allowed", lots: 3, clampedBy: "position" });
});

test("an intent is decided once", () => {
  const { engine } = riskStage();
  const intent = intentOf();
  expect(engine.decide(intent, 0).kind).toBe("allowed");
  expect(engine.decide(intent, 0)).toMatchObject({ kind: "denied", reason: "duplicateIntent" });
});

test("order numbers continue from the previous epoch", () => {
  const { engine } = riskStage();
  expect(engine.decide(intentOf(), 0)).toMatchObject({ order: 1 });
  expect(engine.decide(intentOf(), 0)).toMatchObject({ order: 2 });
});
