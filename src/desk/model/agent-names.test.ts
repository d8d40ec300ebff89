import { expect, test } from "vitest";

import { Roster } from "./roster.ts";

const NAMES = ["dip.BTCUSDT-1", "wide.BTCUSDT-1", "wide.ETHUSDT-1", "mix.all-1", "own-1", "two-1", "two-2"];
const AGENTS = NAMES.map((name) => ({ name, strategy: name.split(/[.-]/)[0] }));

test.each([
  ["dip.BTCUSDT-1", { member: "dip", symbol: "BTCUSDT", shown: "dip", title: "dip" }],
  ["wide.ETHUSDT-1", { member: "wide", symbol: "ETHUSDT", shown: "wide", title: "wide (ETHUSDT)" }],
  ["mix.all-1", { member: "mix", shown: "mix", title: "mix" }],
  ["own-1", { member: "own", shown: "own-1", title: "own-1" }],
  ["house", { shown: "house", title: "house" }],
])("the agent %s is called as its user calls it", (agent, names) => {
  expect(new Roster(AGENTS).namesOf(agent)).toEqual(names);
});

test("in a swarm, only the agents of a group keep their numbers", () => {
  const roster = new Roster(AGENTS, undefined, AGENTS);
  expect(["own-1", "two-1"].map((agent) => roster.namesOf(agent).title)).toEqual(["own", "two-1"]);
});
