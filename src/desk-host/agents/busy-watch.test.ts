import { expect, test } from "vitest";

import { BusyWatch } from "./busy-watch.ts";

/** Values a desk each second for one window. @returns the agents that are set aside */
function judged(
  shares: number[],
  lateness: number[],
  { isDegraded = false, isJournalBehind = false, intentsOfLast = 0 } = {},
): number[] {
  const guards = shares.map((share) => ({
    takeBusyNs: (otherNs: number) => share * 10e9 + otherNs,
    stopCallbacks: () => undefined,
  }));
  const setAside: number[] = [];
  let second = 0;
  const watch = new BusyWatch({
    guards: new Map(guards.entries()),
    lateness: () => lateness[second % lateness.length],
    isDegraded: () => isDegraded,
    isJournalBehind: () => isJournalBehind && second === 5,
    setAside: (agent) => void setAside.push(agent),
  });
  for (let sent = 0; sent < intentsOfLast; sent++) watch.onDecided({ agent: shares.length - 1 }, { kind: "placed" });
  for (; second <= 10; second++) watch.onValued(second * 1e9);
  return setAside;
}

test.each([
  ["one takes most of the time", 2, [0.02, 0.9], [1]],
  ["the desk is on time", 0.9, [0.02, 0.9], []],
  ["something else keeps it behind", 2, [0.1, 0.35], []],
  ["three take most of it together", 2, [0.3, 0.01, 0.32, 0.31], [2, 3]],
  ["many take a little each", 2, Array.from({ length: 12 }, () => 0.08), []],
])("who is set aside when %s", (_, lateness, shares, expected) => {
  expect(judged(shares, [lateness])).toEqual(expected);
});

test("an agent's orders count, also where the desk sends them for it", () => {
  expect(judged([0.02, 0], [2], { intentsOfLast: 100_000 })).toEqual([1]);
});

test("a single stall counts only if the desk distrusts its data afterwards", () => {
  const stall = [0, 0, 0, 0, 0, 0, 3, 0, 0, 0];
  expect(judged([0.02, 0.9], stall)).toEqual([]);
  expect(judged([0.02, 0.9], stall, { isDegraded: true })).toEqual([1]);
  expect(judged([0.02, 0.9], [0], { isDegraded: true })).toEqual([]);
});

test("a journal that falls behind counts only if an agent sends many orders", () => {
  expect(judged([0.02, 0], [0], { intentsOfLast: 100_000 })).toEqual([]);
  expect(judged([0.02, 0], [0], { intentsOfLast: 100_000, isJournalBehind: true })).toEqual([1]);
  expect(judged([0.02, 0.9], [0], { intentsOfLast: 100, isJournalBehind: true })).toEqual([]);
});
