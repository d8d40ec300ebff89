import { expect, test } from "vitest";
import { NS_PER_DAY } from "../../core/units.ts";
import { PastHoldings } from "./past-holdings.ts";

/** @param changes agent, lots and time, in the order of their booking */
function pastOf(changes: readonly number[][]) {
  const held = [0, 0, 0];
  const past = new PastHoldings(() => [...held]);
  for (const [agent, lots, atNs] of changes) {
    held[agent] += lots;
    past.add(agent, lots, atNs);
  }
  return past;
}

test("a fill that was heard of late counts from its own time", () => {
  const past = pastOf([
    [1, 5, 30],
    [2, -3, 10],
  ]);
  expect([9, 10, 30].map((timeNs) => past.at(timeNs))).toEqual([
    [0, 0, 0],
    [0, 0, -3],
    [0, 5, -3],
  ]);
});

test.each([
  [
    "one side",
    [
      [1, 5, 10],
      [2, 5, 20],
    ],
    undefined,
  ],
  [
    "a close from outside",
    [
      [1, 5, 10],
      [0, -5, 20],
      [0, 5, 20],
      [1, -5, 20],
    ],
    undefined,
  ],
  [
    "both sides until now",
    [
      [1, 5, 10],
      [2, -5, 20],
    ],
    { fromNs: 20, toNs: Infinity },
  ],
  [
    "both sides twice",
    [
      [1, 5, 10],
      [2, -5, 20],
      [2, 5, 30],
      [2, -1, 40],
      [1, -5, 50],
      [2, 1, 60],
    ],
    { fromNs: 20, toNs: 50 },
  ],
])("when both sides were held, with %s", (_, changes, span) => {
  expect(pastOf(changes).unpaidOnBothSides).toEqual(span);
});

test("memory and checkpoints stay small, and say from when on they know the positions", () => {
  const past = pastOf(Array.from({ length: 12_000 }, (_, at) => [1, 1, at + 1]));
  expect([past.knownSinceNs, past.at(5_000), past.at(0)]).toEqual([5_000, [0, 5_000, 0], [0, 5_000, 0]]);
  expect(past.saved(12_000)).toMatchObject({ knownSinceNs: 11_000, timesNs: { length: 1_000 } });
  expect(past.saved(12_000 + NS_PER_DAY)).toMatchObject({ knownSinceNs: 12_000, timesNs: [] });
});
