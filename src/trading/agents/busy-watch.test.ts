import { expect, test } from "vitest";

import { BusyWatch } from "./busy-watch.ts";

test.each([
  ["one takes most of the time", 2, [0.02, 0.9], [1]],
  ["the desk is on time", 0.9, [0.02, 0.9], []],
  ["something else keeps it behind", 2, [0.1, 0.35], []],
  ["three take most of it together", 2, [0.3, 0.01, 0.32, 0.31], [2, 3]],
  ["many take a little each", 2, Array.from({ length: 12 }, () => 0.08), []],
])("who is set aside when %s", (_, lateness, shares, expected) => {
  const guards = new Map(
    shares.map((share, agent) => [agent, { takeBusyNs: () => share * 10e9, stopCallbacks: () => undefined }]),
  );
  const setAside: number[] = [];
  const watch = new BusyWatch({ guards, lateness: () => lateness, setAside: (agent) => void setAside.push(agent) });
  for (let second = 0; second <= 15; second++) watch.onValued(second * 1e9);
  expect(setAside).toEqual(expected);
});

test("an agent's orders count, also where the desk sends them for it", () => {
  const guard = { takeBusyNs: (otherNs: number) => otherNs, stopCallbacks: () => undefined };
  const setAside: number[] = [];
  const guards = new Map([1, 2].map((agent) => [agent, guard]));
  const watch = new BusyWatch({ guards, lateness: () => 2, setAside: (agent) => void setAside.push(agent) });
  watch.onValued(0);
  for (let sent = 0; sent < 200_000; sent++) watch.onDecided({ agent: sent < 1000 ? 1 : 2 });
  watch.onValued(10e9);
  watch.onValued(20e9);
  expect(setAside).toEqual([2]);
});
