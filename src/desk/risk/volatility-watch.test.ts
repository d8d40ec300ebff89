import { expect, test } from "vitest";

import { NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { unknownReference } from "../model/reference.ts";
import { VolatilityWatch } from "./volatility-watch.ts";

/** The price moves up and down by that share of it each second. */
function volatilityAfter(seconds: number, share: number, untilSecond = Infinity): number | undefined {
  const reference = unknownReference();
  const watch = new VolatilityWatch([reference]);
  for (let second = 0; second <= seconds; second++) {
    const up = second < untilSecond && second % 2 === 1 ? 1 + share : 1;
    reference.bidTicks = Math.round(1_000_000 * up) - 1;
    reference.askTicks = Math.round(1_000_000 * up) + 1;
    watch.onValued(second * NS_PER_SECOND);
  }
  return reference.volatilityMillionths;
}

test("a market that moves by 0.1 % a second moves by the root of 60 times as much in a minute", () => {
  expect(volatilityAfter(600, 0.001)).toBeCloseTo(1_000 * Math.sqrt(60), -1);
  expect(volatilityAfter(600, 0)).toBe(0);
});

test("there is no estimate for a market with too little history", () => {
  expect(volatilityAfter(25, 0.001)).toBeUndefined();
  expect(volatilityAfter(35, 0.001)).toBeGreaterThan(0);
});

test("a market without data does not count as calm", () => {
  const reference = { ...unknownReference(), bidTicks: 999, askTicks: 1_001 };
  const watch = new VolatilityWatch([reference]);
  for (let second = 0; second < 600; second++) {
    reference.askTicks = 1_001 + (second % 2);
    watch.onValued(second * NS_PER_SECOND);
  }
  const before = reference.volatilityMillionths;
  reference.isDegraded = true;
  for (let second = 600; second < 2_400; second++) watch.onValued(second * NS_PER_SECOND);
  expect(reference.volatilityMillionths).toBe(before);
  Object.assign(reference, { isDegraded: false, bidTicks: 1_099, askTicks: 1_101 });
  watch.onValued(2_400 * NS_PER_SECOND);
  // A tenth in half an hour.
  expect(reference.volatilityMillionths).toBeCloseTo((0.1 / Math.sqrt(30)) * 1e6, -3);
});

test("old returns decay", () => {
  const calmNs = 20 * NS_PER_MINUTE;
  const seconds = 600 + calmNs / NS_PER_SECOND;
  // Both are means over what is remembered: of 2 memories before, and of 6 now, of which the last 4 had no returns.
  const faded = (Math.exp(-4) * (1 - Math.exp(-2))) / (1 - Math.exp(-6));
  expect(Number(volatilityAfter(seconds, 0.001, 600)) / Number(volatilityAfter(600, 0.001))).toBeCloseTo(
    Math.sqrt(faded),
    3,
  );
});
