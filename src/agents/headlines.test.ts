import { expect, test } from "vitest";

import { NS_PER_HOUR, NS_PER_MINUTE, NS_PER_SECOND } from "../core/units.ts";
import { ActivePath } from "./activity.ts";
import { Headlines } from "./headlines.ts";

const HOURLY = { every: NS_PER_HOUR, percent: 2, surge: 5 * NS_PER_MINUTE };
const headlinesOf = (seed: number): Headlines => new Headlines({ ...HOURLY, seed, name: "A" });

test("each stretch has one headline of the given size, up or down", () => {
  const headlines = headlinesOf(1);
  const logAt = (hour: number): number => 100 * Math.log(headlines.factorAt(hour * NS_PER_HOUR));
  const moves = Array.from({ length: 1_000 }, (_, hour) => logAt(hour + 1) - logAt(hour));
  for (const move of moves) expect(Math.abs(move)).toBeCloseTo(2, 6);
  expect(moves.filter((move) => move > 0).length / 1_000).toBeCloseTo(0.5, 1);
  expect(headlines.factorAt(90 * NS_PER_MINUTE)).toBe(headlinesOf(1).factorAt(90 * NS_PER_MINUTE));
});

test("it takes ten seconds, at a time that depends on the seed", () => {
  const [first, second] = [1, 2].map(headlinesOf).map((headlines) => {
    const factors = Array.from({ length: 3_601 }, (_, at) => headlines.factorAt(at * NS_PER_SECOND));
    return [...factors.keys()].filter((at) => at > 0 && factors[at] !== factors[at - 1]);
  });
  expect([first.length, first[10] - first[0]]).toEqual([11, 10]);
  expect(second).not.toEqual(first);
});

test("it moves a path's value, and adds its surge to business time", () => {
  const flat = { meanTicks: 100, kappaPerNs: 0, valueAt: () => 100 };
  const calm = { day: NS_PER_HOUR, rush: 0, overnightNews: 0, bursts: 0, waves: 0 };
  const path = new ActivePath(flat, { ...calm, seed: 1, name: "A", headlines: HOURLY });
  expect(Math.abs(path.valueAt(NS_PER_HOUR) - 100)).toBeCloseTo(2, 1);
  expect(path.timeAfter(0, 65 * NS_PER_MINUTE) / NS_PER_HOUR).toBeCloseTo(1, 6);
});
