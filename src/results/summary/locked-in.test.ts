import { expect, test } from "vitest";
import { offsetOf } from "./locked-in.ts";

/** @param text legs such as "EAST 10 1005": the venue, the quantity and its cost with gas, both negative for a short */
function offsetIn(text: string): ReturnType<typeof offsetOf> {
  const legs = text.split(", ").map((leg) => leg.split(" "));
  return offsetOf(legs.map(([venue, units, cost]) => ({ venue, units: BigInt(units), cost: Number(cost) })));
}

test.each([
  ["a whole offset", "EAST 10 1005, WEST -10 -1095", 10n, 90],
  ["a loss", "EAST 10 1100, WEST -10 -1000", 10n, -100],
  ["gas that takes more than the spread", "EAST 10 1008, WEST -10 -1002", 10n, -6],
  ["a longer long", "EAST 10 1000, WEST -4 -440", 4n, 40],
  ["a longer short", "EAST 5 500, WEST -20 -2200", 5n, 50],
  ["three chains", "EAST 5 500, NORTH 5 520, WEST -10 -1100", 10n, 80],
  ["two agents against each other in one pool", "EAST 10 1000, EAST -4 -900, WEST -10 -1100", 6n, 60],
])("%s", (_, legs, units, gain) => {
  expect(offsetIn(legs)).toMatchObject({ units, gain: expect.closeTo(gain, 9) as unknown, shortAt: ["WEST"] });
});

test.each(["EAST 10 1000", "EAST 10 1000, WEST 5 500", "EAST 10 1000, EAST -10 -1100"])(
  "%s offsets nothing",
  (legs) => {
    expect(offsetIn(legs)).toBeUndefined();
  },
);
