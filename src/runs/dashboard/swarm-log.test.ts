import { expect, test } from "vitest";

import { defineAgent } from "../../agents/define-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { Agent } from "../../agents/port.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { scenarioOf } from "../../testing/scenario-text.ts";
import { World } from "../../world/world.ts";
import { DashboardFeed } from "./feed.ts";
import type { RunStatus } from "./state.ts";

const bid = (agent: Agent, market: Market, qtyLots: number) =>
  void agent.submit(market, { side: "buy", qtyLots, priceTicks: 99_000 });

/** Sends a tip after 2 s; on a desk, also a signal after 3 s. */
const teller = defineAgent(({ market }) => ({
  onStart: (agent) => void [agent.setTimer(2e9, 0), agent.setTimer(3e9, 1)],
  onTimer: (agent, tag) => {
    if (tag === 0) agent.send("readers", { type: "tip", content: Array(60).fill("long ".repeat(9)) });
    else
      agent.desk?.publish({
        name: "up",
        market,
        side: "buy",
        qtyLots: 7,
        limitTicks: 99_000,
        horizonNs: 5e9,
        confidence: 0.8,
      });
  },
}));

/** Bids 1 lot on a message, 2 on a signal, and 3 of its own accord. */
const reader = defineAgent(({ market }) => ({
  onStart: (agent) => {
    agent.subscribe(market);
    agent.desk?.follow();
    agent.setTimer(4e9);
  },
  onPeerMessage: (agent) => bid(agent, market, 1),
  onSignal: (agent) => bid(agent, market, 2),
  onTimer: (agent) => bid(agent, market, 3),
}));

test("an order names the message or signal that it answers, and messages take the present route", () => {
  const scenario = scenarioOf({
    duration: "6s",
    network: `{ kind: routed, topology: { kind: ring, places: [a, b, c] }, link: { delay: 5ms }, at: { XSIM: a, alpha: a, far: b },
      faults: [{ kind: cut, at: 3s, links: [[a, b]] }] }`,
    agents: [
      "{ file: teller.ts, name: teller, desk: alpha }",
      "{ file: reader.ts, name: near, desk: alpha }",
      "{ file: reader.ts, name: far }",
    ],
    desks: ["{ name: alpha, cash: { USD: 1000000 } }"],
    peers: "{ groups: { readers: [near, far] } }",
  });
  const factories = new Map(Object.entries({ "teller.ts": teller, "reader.ts": reader }));
  const world = new World(scenario, { journal: discardingJournal, factories });
  const feed = new DashboardFeed(world);
  world.kernel.run(2.5e9);
  expect(feed.update({} as RunStatus).now.network?.conversations).toMatchObject([{ route: ["a", "b"], count: 1 }]);
  world.kernel.run(world.endNs);
  const { now, history } = feed.update({} as RunStatus);
  expect(now.network?.conversations).toMatchObject([{ route: ["a", "c", "b"], count: 1 }]);

  const tip = expect.stringMatching(/^teller-1 sends “tip”: “long long .{200,210}…$/) as unknown;
  const signal = "teller-1 signals to buy 7 ACME at 990.00 or less, 80% sure for the next 5s.";
  const heardBy = (name: string) =>
    history.intents.filter(({ agent }) => agent === name).map(({ lots, heard }) => [lots, heard]);
  expect(heardBy("near-1")).toEqual([
    [1, tip],
    [2, signal],
    [3, undefined],
  ]);
  expect(heardBy("far-1")).toEqual([
    [1, tip],
    [3, undefined],
  ]);
  expect(now.swarm?.talks.map(({ to, type, orders }) => `${type} to ${to}: ${orders}`).sort()).toEqual([
    "tip to far-1: 1",
    "tip to near-1: 1",
    "up to near-1: 1",
    "up to signal pool: 0",
  ]);
});
