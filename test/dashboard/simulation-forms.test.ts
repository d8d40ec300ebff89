import { expect, test } from "vitest";

import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { DashboardFeed } from "../../src/runs/dashboard/feed.ts";
import type { InterventionsView, RunStatus } from "../../src/runs/dashboard/state.ts";
import { POPULATION, scenarioOf } from "../../src/testing/scenario-text.ts";
import { FaultCommands } from "../../src/world/fault-commands.ts";
import { World } from "../../src/world/world.ts";
import { faultExamples } from "../../web/network/fault-examples.ts";
import { interventionChanges } from "../../web/time/intervention-changes.ts";

test("every fault that the page offers is accepted, with places as the map writes them", () => {
  const scenario = scenarioOf({
    network: "{ kind: routed, topology: { kind: geographic, places: [newYork, saoPaulo] } }",
    population: [...POPULATION, "{ kind: inventoryMarketMaker, name: quoter, desk: alpha }"],
    desks: ["{ name: alpha, cash: { USD: 5000000 } }"],
  });
  const world = new World(scenario, { journal: discardingJournal, factories: new Map() });
  const commands = new FaultCommands(scenario);
  const examples = faultExamples(new DashboardFeed(world).update({} as RunStatus).now);
  expect(new Set(examples.map(([, text]) => commands.read(text).begin(0).kind)).size).toBe(14);
  for (const text of ["cut New York São Paulo", "cut new york and são paulo", "cut New York–São Paulo"])
    expect(commands.read(text).begin(0)).toMatchObject({ links: [["newYork", "saoPaulo"]] });
});

test("Compare names what only one run has got, and says where its lists begin", () => {
  const view = (count: number, ...latest: [number, string][]): InterventionsView => ({
    count,
    latest: latest.map(([timeNs, text]) => ({ timeNs, text })),
    parameters: {},
  });
  const own = view(2, [1, "crash"], [5, "limit"]);
  expect(interventionChanges({ own, other: view(2, [1, "crash"], [3, "change"]) })).toEqual({
    only: [
      { timeNs: 3, text: "change", side: "other" },
      { timeNs: 5, text: "limit", side: "own" },
    ],
    comparedAfterNs: undefined,
  });
  expect(interventionChanges({ own, other: view(9, [3, "change"], [5, "limit"]) })).toEqual({
    only: [],
    comparedAfterNs: 3,
  });
});
