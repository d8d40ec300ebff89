import { describe, expect, test } from "vitest";

import type { AgentFactory, NewOrder } from "../../src/agents/port.ts";
import { crossMarketArbitrage, defaultArbitrageParameters } from "../../src/agents/built-in/cross-market-arbitrage.ts";
import { defaultMarketMakingParameters, marketMaking } from "../../src/agents/built-in/market-making.ts";
import { UserError } from "../../src/core/errors.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import type { Act } from "../../src/testing/desk/scripted-agent.ts";
import { hearing, quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import type { ScenarioSections } from "../../src/testing/scenario-text.ts";
import { scenarioOf, VENUE } from "../../src/testing/scenario-text.ts";
import { HELD_ORDERS_MAX } from "../../src/desk-host/agents/netted-orders.ts";
import { World } from "../../src/world/world.ts";

/** Agents on a desk, and a maker that quotes 99,990 to 100,010. `spare` belongs to the strategy `ann`. */
function worldOf(desk: string, inside: Record<string, AgentFactory>, sections: ScenarioSections = {}): World {
  const factories = new Map(Object.entries({ maker: scripted({ 0: quote(100_000) }), ...inside }));
  const agents = [...factories.keys()].map((name) => {
    const home =
      name === "maker" ? "account: { cash: 100000000 }" : `desk: alpha, strategy: ${name.replace("spare", "ann")}`;
    return `{ file: ${name}, name: ${name}, ${home} }`;
  });
  const desks = [`{ name: alpha, cash: { USD: 10000000 }, credit: { ACME: 100000 }, ${desk} }`];
  const scenario = scenarioOf({
    agents,
    desks,
    population: [],
    network: "{ kind: constant, delay: 1ms }",
    ...sections,
  });
  return new World(scenario, { journal: discardingJournal, factories });
}

function heldAt(world: World, seconds: number, market = 0): number[] {
  world.kernel.run(seconds * 1e9);
  return world.desks[0].path.portfolio.subAccounts.slice(1).map(({ positions }) => positions[market].lots);
}

const volumeOf = (world: World): number => world.venues[0].statistics.turnovers[0].volumeLots;

function take(lots: number, terms: Partial<NewOrder> = { orderType: "market" }): Act {
  return (agent, market) =>
    void agent.submit(market, { side: lots > 0 ? "buy" : "sell", qtyLots: Math.abs(lots), ...terms });
}

describe("netting", () => {
  test("crosses opposite orders at the mid, and sends only the difference", () => {
    const told: string[] = [];
    const world = worldOf("netting: {}", {
      ann: scripted({ 2: take(50) }, hearing(told)),
      bob: scripted({ 2: take(-30) }),
    });
    expect(heldAt(world, 4)).toEqual([50, -30]);
    expect(volumeOf(world)).toBe(20);
    expect(told).toEqual([
      "1 accepted: 0 filled, 50 left at 0, none",
      "1 buy 30 at 100000, 20 left",
      "1 buy 20 at 100010, 0 left",
    ]);
  });

  const ofAnn = "scope: agent, of: ann-1";
  test.each([
    ["a position limit", `limits: [{ ${ofAnn}, limit: positionLotsMax, value: 10 }]`, take(30), 10, 10],
    ["a limit on single orders", `limits: [{ ${ofAnn}, limit: orderLotsMax, value: 10 }]`, take(30), 10, 0],
    ["a halt", `kill: [{ ${ofAnn}, at: 1s, grade: halt }]`, take(30), 0, 0],
    ["shadow", "strategies: [{ name: ann, state: shadow }]", take(30), 0, 0],
    ["a limit price", "", take(30, { priceTicks: 99_999, timeInForce: "IOC" }), 0, 0],
    ["fill or kill", "", take(5_000, { priceTicks: 100_010, timeInForce: "FOK" }), 0, 0],
  ])("respects %s", (_, desk, act, held, netted) => {
    const world = worldOf(`netting: {}, ${desk}`, { ann: scripted({ 2: act }), bob: scripted({ 2: take(-30) }) });
    expect([heldAt(world, 4)[0], world.desks[0].record.nettedLots[1]]).toEqual([held, netted]);
  });

  test("loses no order when a window is full", () => {
    const flood: Act = (agent, market) => {
      for (let order = 0; order < HELD_ORDERS_MAX + 2; order++) take(1)(agent, market);
    };
    expect(heldAt(worldOf("netting: {}", { ann: scripted({ 2: flood }) }), 4)).toEqual([HELD_ORDERS_MAX + 2]);
  });
});

test("allocation limits orders, keeps below a strategy's own limit, and hands on a disabled strategy's share", () => {
  const buy = take(500, { priceTicks: 100_010 });
  const greedy = scripted({ 2: buy, 5: buy });
  const desk = `allocation: { capital: 102000, weights: { ann: 2 }, capPercent: 80 }, strategies: [{ name: bob, switches: [{ at: 3s, to: disabled }] }], limits: [{ scope: strategy, of: cy, limit: grossExposureMax, value: 10500 }]`;
  const world = worldOf(desk, { ann: greedy, bob: greedy, cy: greedy });
  expect(heldAt(world, 2.5)).toEqual([60, 30, 10]);
  expect(heldAt(world, 6)).toEqual([81, 0, 10]);
});

describe("a reserve", () => {
  const RESERVE = "supervise: {}, reserves: [{ agent: spare-1, for: ann-1 }]";
  const reach: Act = (agent, market) => {
    if (agent.position(market) < 40) take(40 - agent.position(market))(agent, market);
  };
  const buyAndFail: Act = (agent, market) => {
    take(30)(agent, market);
    throw new Error("planned");
  };
  const team = {
    ann: scripted({ 3: buyAndFail }),
    spare: scripted(Object.fromEntries(Array.from({ length: 60 }, (_, second) => [second + 1, reach]))),
  };

  test("waits for an order of unknown fate, takes the position over and buys only the rest", () => {
    const network =
      "{ kind: routed, topology: { kind: mesh, places: [a, b] }, link: { delay: 1ms }, at: { XSIM: a, maker: a, alpha: b }, faults: [{ kind: cut, links: [[a, b]], at: 3001500us, for: 10s }] }";
    const world = worldOf(RESERVE, team, { network });
    const { reserves } = world.desks[0].agents;
    expect([heldAt(world, 12), volumeOf(world), reserves.remembered()[0].stage]).toEqual([[0, 0], 30, "called"]);
    expect([heldAt(world, 62), volumeOf(world), reserves.remembered()[0].stage]).toEqual([[0, 40], 40, "promoted"]);
  });

  test("does not get round a kill of its primary", () => {
    const world = worldOf(`${RESERVE}, kill: [{ at: 3500ms, grade: halt, scope: agent, of: ann-1 }]`, team);
    expect(heldAt(world, 10)).toEqual([30, 0]);
  });

  test("is still promoted on a desk that has only the journal", () => {
    const [
      world,
      {
        desks: [standby],
      },
    ] = [worldOf(RESERVE, team), worldOf(RESERVE, team)];
    const [desk] = world.desks;
    desk.memory.listeners.add((entry) => standby.memory.follow({ entry, atNs: world.kernel.nowNs }));
    expect(heldAt(world, 10)).toEqual([0, 40]);
    expect([...standby.strategies.benched]).toEqual([1]);
    expect([1, 2].map((agent) => standby.path.risk.desk.exposure.held(agent, 0))).toEqual([0, 40]);
  });
});

test.each([
  ["chases a leg whose price has moved", 100_015, [50, -50]],
  ["unwinds when a leg's market has emptied", 0, [0, 0]],
])("an arbitrageur %s", (_, laterTicks, held) => {
  const maker: AgentFactory = (setup) => {
    const [, other] = setup.markets;
    return scripted({
      0: quote(100_000),
      2: (agent) => {
        quote(100_100)(agent, other);
        agent.setTimer(500_000, 99);
      },
      99: (agent) => (laterTicks === 0 ? agent.cancelAll(other) : quote(laterTicks)(agent, other)),
    })(setup);
  };
  const ann: AgentFactory = (setup) => crossMarketArbitrage({ ...setup, parameters: defaultArbitrageParameters });
  const world = worldOf("", { maker, ann }, { venues: [VENUE, VENUE.replace("XSIM", "YSIM")] });
  expect([0, 1].flatMap((market) => heldAt(world, 2.05, market))).toEqual([50, 0]);
  expect([0, 1].flatMap((market) => heldAt(world, 5, market))).toEqual(held);
});

test("a maker withdraws its ask while the signal that it heeds says buy", () => {
  const ann: AgentFactory = (setup) =>
    marketMaking({ ...setup, parameters: { ...defaultMarketMakingParameters, heeds: "flow" } });
  const bob = scripted({
    2: (agent, market) => agent.desk?.publish({ name: "flow", market, side: "buy", horizonNs: 2e9, confidence: 1 }),
  });
  const world = worldOf("", { ann, bob });
  const prices = [1.9, 3.9, 5.9].map((seconds) => {
    world.kernel.run(seconds * 1e9);
    return world.desks[0].path.execution.orders.working.map(({ plan }) => plan.limitTicks);
  });
  expect(prices).toEqual([[99_990, 100_010], [99_990], [99_990, 100_010]]);
});

test.each<[string, string, ScenarioSections?]>([
  ["there is no strategy anne", "allocation: { capital: 1, weights: { anne: 1 } }"],
  ["allocation.capital", "allocation: { capital: 0.001 }"],
  ["there is no agent ann", "reserves: [{ agent: bob-1, for: ann }]"],
  ["expected an agent of the strategy ann, found one of bob", "reserves: [{ agent: bob-1, for: ann-1 }]"],
  ["found ann-1 again", "reserves: [{ agent: ann-1, for: ann-1 }]"],
  ["expected two venues that list ACME", "", { population: ["{ kind: crossMarketArbitrage, name: x }"] }],
  ["expected XSIM to list ACME/X and X/USD", "", { population: ["{ kind: triangularArbitrage, name: x }"] }],
  ["expected another instrument", "", { population: ["{ kind: pairs, name: x }"] }],
  ["(ACME, USD), found BOLT", "", { population: ["{ kind: grid, name: x, account: { credit: { BOLT: 1 } } }"] }],
  [
    "an earlier fundamental",
    "",
    { fundamentals: ["{ symbol: ACME, mean: 1, kappaPerNs: 0, sigmaTicksPerSqrtNs: 0, tracks: { ACME: 1 } }"] },
  ],
])("a scenario is refused: %s", (message, desk, sections) => {
  let refusal = "";
  try {
    worldOf(desk, { ann: scripted({}), bob: scripted({}) }, sections);
  } catch (error) {
    refusal = error instanceof UserError ? error.describe() : "";
  }
  expect(refusal).toContain(message);
});
