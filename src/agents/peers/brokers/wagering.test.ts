import { expect, test } from "vitest";

import { RandomStream } from "../../../core/random.ts";
import { apportion } from "../apportion.ts";
import type { Wager } from "./wagering.ts";
import { wagerGains } from "./wagering.ts";

const random = RandomStream.named(1, "test", "wagers");
const draw = (): Wager[] =>
  Array.from({ length: random.integer(1, 6) }, () => ({
    probability: random.uniform(),
    stake: random.integer(1, 1e9),
  }));

test("a score of 0.99 against 0.75 at equal stakes wins 12 % of the stake", () => {
  const wagers = [0.9, 0.5].map((probability) => ({ probability, stake: 100 }));
  expect(apportion(wagerGains(wagers, 1))).toEqual([12, -12]);
});

test("payments sum to exactly 0, and nobody loses more than the stake", () => {
  for (let trial = 0; trial < 200; trial++) {
    const wagers = draw();
    const gains = apportion(wagerGains(wagers, trial % 2 === 0 ? 0 : 1));
    expect(gains.reduce((sum, gain) => sum + gain)).toBe(0);
    expect(gains.filter((gain, index) => gain < -wagers[index].stake)).toEqual([]);
  }
});

test("the true belief earns strictly more in expectation than any other report", () => {
  const tenths = Array.from({ length: 11 }, (_, tenth) => tenth);
  for (const belief of tenths) {
    const others = draw();
    const expected = tenths.map((report) => {
      const gain = (outcome: 0 | 1): bigint =>
        wagerGains([{ probability: report / 10, stake: 50 }, ...others], outcome).numerators[0];
      return BigInt(belief) * gain(1) + BigInt(10 - belief) * gain(0);
    });
    expect(tenths.filter((report) => expected[report] >= expected[belief])).toEqual([belief]);
  }
});

test("a probability out of range is refused with its place", () => {
  expect(() => wagerGains([{ probability: 2, stake: 1 }], 1)).toThrow("wagers[0]: expected a probability");
});
