import { expect, test } from "vitest";
import { percentText } from "./figure-text.ts";

test("a return and the drawdown that equals it read the same", () => {
  expect([-135 / 10_000, 9_865 / 10_000 - 1].map(percentText)).toEqual(["-1.4%", "-1.4%"]);
});
