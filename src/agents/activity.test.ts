import { expect, test } from "vitest";

import { NS_PER_HOUR, NS_PER_MINUTE } from "../core/units.ts";
import { ActivePath } from "./activity.ts";

/** Its value is the time on the clock of the news. */
function pathOf(bursts = 0.4, fade?: "round"): ActivePath {
  const clock = { meanTicks: 0, kappaPerNs: 0, valueAt: (timeNs: number) => timeNs };
  return new ActivePath(clock, {
    seed: 1,
    name: "A",
    day: NS_PER_HOUR,
    rush: 2,
    overnightNews: 1,
    bursts,
    waves: 0,
    fade,
  });
}

test("both clocks keep time in the long run", () => {
  const [path, longNs] = [pathOf(), 100 * NS_PER_HOUR];
  expect(path.valueAt(longNs) / longNs).toBeCloseTo(1, 1);
  expect(path.timeAfter(0, longNs) / longNs).toBeCloseTo(1, 1);
});

test("business is faster at the open than at midday", () => {
  const [open, midday] = [0, 30 * NS_PER_MINUTE].map((fromNs) => pathOf(0).timeAfter(fromNs, 1e9) - fromNs);
  expect(midday / open).toBeCloseTo(3 / (1 + 4 * Math.exp(-3)), 1);
});

test("a round rush has hardly faded after a twentieth of the day", () => {
  const slowing = (path: ActivePath): number =>
    (path.timeAfter(3 * NS_PER_MINUTE, 1e9) - 3 * NS_PER_MINUTE) / path.timeAfter(0, 1e9);
  expect(slowing(pathOf(0, "round"))).toBeCloseTo(1, 1);
  expect(slowing(pathOf(0))).toBeCloseTo(1.2, 1);
});

test("looking back undoes looking ahead, and no question changes a later answer", () => {
  const path = pathOf();
  expect(path.timeAfter(path.timeAfter(123e9, NS_PER_HOUR), -NS_PER_HOUR)).toBeCloseTo(123e9, 0);
  expect(path.timeAfter(5, -NS_PER_HOUR)).toBe(0);
  expect(path.valueAt(77e9)).toBe(pathOf().valueAt(77e9));
});
