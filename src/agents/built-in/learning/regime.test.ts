import { expect, test } from "vitest";

import { RegimeDetector } from "./regime.ts";

test("the regime changes from a range to a trend and back", () => {
  const detector = new RegimeDetector();
  const after = (drift: number): unknown =>
    Array.from({ length: 100 }, (_, step) => detector.see(drift + (step % 2 === 0 ? 1 : -1), 48)).at(-1);
  expect([0, -0.5, 0].map(after)).toEqual(["ranging", "trending", "ranging"]);
});
