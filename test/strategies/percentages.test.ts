// A strategy's calls and a sweep read the same texts, and each keeps its own rounding.
import { expect, test } from "vitest";
import { fractionOf } from "../../src/agents/guard/checked-exits.ts";
import { parseSpace, sizeOf } from "../../src/backtest/sweep/space.ts";

test.each([
  ["2%", 0.02, 0.02],
  ["2 %", 0.02, 0.02],
  [".5%", 0.005, 0.005],
  ["5.%", 0.05, 0.05],
  ["0.7%", 0.006999999999999999, 0.007],
  ["1.1%", 0.011000000000000001, 0.011],
  ["1e-05%", 1.0000000000000001e-7, 1e-7],
])("%s is %d in an order, and %d in a sweep", (text, inOrder, inSweep) => {
  expect([fractionOf("buy.equity", text), sizeOf(text)]).toEqual([inOrder, inSweep]);
});

test.each(["-2%", "-0%", "+2%", "2", 2, ["2%"], null, `${"9".repeat(310)}%`])("an order refuses case %#", (given) => {
  expect(() => fractionOf("buy.equity", given)).toThrow(/^buy\.equity: expected a per cent as text and without a sign/);
});

test("a sweep compares a percentage with a fraction, a loss and a tiny percentage by their sizes", () => {
  const { allows } = parseSpace({ vary: ["a=0.7%,-2%,1e-7%", "b=0.007,0.1%"], where: ["a<b"] });
  const allowed = [0, 1, 2].map((a) => [0, 1].map((b) => allows([a, b])));
  expect(allowed).toEqual([
    [false, false],
    [true, true],
    [true, true],
  ]);
});
