import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import type { Value } from "../../results/performance/statistics/estimate.ts";
import { findingsOf } from "./comparison-text.ts";
import { type Compared, compareMeasures } from "./differences.ts";

function compare(a: readonly Value[], b: readonly Value[]): Compared[] {
  const runs = (values: readonly Value[]) => values.map((value) => new Map([["sleep", value]]));
  return compareMeasures({ a: runs(a), b: runs(b) });
}

test("one measure gets the paired interval of Student's sleep data", () => {
  const found = compare(
    [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2],
    [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4],
  );
  expect(findingsOf(found)).toEqual([
    "The sleep is higher in B: 2.33 against 0.75, a difference of +1.58 (+0.7 to +2.46).",
  ]);
});

test("twenty measures of pure noise give a finding in about one comparison of twenty", () => {
  const random = RandomStream.named(1, "compare", "noise");
  const runs = () =>
    Array.from(
      { length: 8 },
      () => new Map(Array.from({ length: 20 }, (_, name) => [`${name}`, random.exponential(1)])),
    );
  const trials = Array.from({ length: 100 }, () => findingsOf(compareMeasures({ a: runs(), b: runs() })));
  // Without the correction it would be about 60.
  expect(trials.filter((findings) => findings.length > 0).length).toBeLessThanOrEqual(10);
});

test.each([
  [[1, 2], [1, 2], { verdict: "same" }],
  [[0, 0], [1, 1], { verdict: "open" }],
  [[1, 1, 1, 1, 1, 1], [0, 0, 0, 0, 0, 0], { verdict: "lower" }],
  [[1, 3], [null, null], { verdict: "unpaired", a: 2, b: null }],
  [[1, 100], [2, null], { verdict: "open", a: 1, pairs: 1 }],
])("comparing %j with %j gives %j", (a, b, expected) => {
  expect(compare(a, b)).toMatchObject([expected]);
});
