import { expect, test } from "vitest";

import type { Agent, AgentFactory, Fill } from "../../src/agents/port.ts";
import type { Market } from "../../src/agents/market.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { deskWorld } from "../../src/testing/desk/desk-world.ts";
import { hearing, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { VENUE } from "../../src/testing/scenario-text.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

/** The same instrument at two venues, of which the first is cheaper and dies for 20 seconds. */
const VENUES = [VENUE, VENUE.replace("XSIM", "YSIM").replace("takerBps: 0.3", "takerBps: 0.5")];
const NETWORK =
  "{ kind: routed, topology: { kind: mesh, places: [one, two, office] }, link: { delay: 1ms }, transport: { orders: datagram }, at: { XSIM: one, YSIM: two, alpha: office, maker: office, seller: office }, faults: [{ kind: crash, at: 20s, for: 20s, who: [XSIM] }] }";
const CRASH_NS = [20 * NS_PER_SECOND, 40 * NS_PER_SECOND] as const;

/** Sells 60 lots at each venue each second, into the bids. */
const seller: AgentFactory = ({ markets }) => ({
  onStart: (agent) => void agent.setTimer(1.5 * NS_PER_SECOND),
  onTimer: (agent) => {
    agent.setTimer(NS_PER_SECOND);
    for (const market of markets)
      agent.submit(market, { side: "sell", qtyLots: 60, priceTicks: 99_990, timeInForce: "IOC" });
  },
});

/** Quotes 40 lots at each venue, and as many again each second; so many ticks lower at the second one. */
const quoting =
  (lowerTicks: number): AgentFactory =>
  ({ markets }) => ({
    onStart: (agent) => void agent.setTimer(NS_PER_SECOND),
    onTimer: (agent) => {
      agent.setTimer(NS_PER_SECOND);
      for (const [place, market] of markets.entries()) {
        agent.cancelAll(market);
        agent.submit(market, { side: "sell", qtyLots: 40, priceTicks: 100_010 - lowerTicks * place });
        agent.submit(market, { side: "buy", qtyLots: 40, priceTicks: 99_990 - lowerTicks * place });
      }
    },
  });

const maker = quoting(0);

function buyer(fills: { readonly fill: Fill; readonly atNs: number }[], order: object): AgentFactory {
  return ({ market }) => ({
    onStart: (agent) => void agent.setTimer(2.5 * NS_PER_SECOND),
    onTimer: (agent) =>
      void agent.submit(market, { side: "buy", qtyLots: 600, orderType: "market", route: "best", ...order }),
    onFill: (agent, fill) => void fills.push({ fill, atNs: agent.nowNs }),
  });
}

const lotsOf = (fills: readonly { readonly fill: Fill }[], venue?: string): number =>
  fills
    .filter(({ fill }) => venue === undefined || fill.market.venue === venue)
    .reduce((sum, { fill }) => sum + fill.qtyLots, 0);

test("a large order goes on at the other venue while one is dead, and is filled whole and no more", () => {
  const fills: { readonly fill: Fill; readonly atNs: number }[] = [];
  const algorithm = { kind: "twap", durationNs: 60 * NS_PER_SECOND, slices: 30 } as const;
  const world = deskWorld({
    inside: { ann: buyer(fills, { algorithm }) },
    outside: { maker, seller },
    venues: VENUES,
    network: NETWORK,
  });
  const [desk] = world.desks;
  for (let second = 0; second <= 120; second++) {
    world.kernel.run(second * NS_PER_SECOND);
    const { exposure } = desk.path.risk.desk;
    // Over both venues together nothing that may still be filled ever passes the order.
    const worst = [0, 1].reduce((sum, market) => sum + exposure.worst(1, market, 0), 0);
    expect(worst).toBeLessThanOrEqual(600);
  }
  expect(lotsOf(fills)).toBe(600);
  const [fromNs, toNs] = CRASH_NS;
  const meanwhile = fills.filter(({ atNs }) => atNs > fromNs + NS_PER_SECOND && atNs < toNs);
  expect(lotsOf(meanwhile, "XSIM")).toBe(0);
  expect(lotsOf(meanwhile, "YSIM")).toBeGreaterThan(150);
  expect(lotsOf(fills, "XSIM")).toBeGreaterThan(100);
  expect(desk.record.executions).toMatchObject([{ algorithm: "twap", report: { orderedLots: 600, filledLots: 600 } }]);
  expect(compareBooks(desk, world)).toEqual([]);
});

test("an order for the best venue takes the cheaper one first, and what nobody offers rests where that earns the most", () => {
  const fills: { readonly fill: Fill; readonly atNs: number }[] = [];
  const limit = { orderType: "limit", priceTicks: 100_010, qtyLots: 70 } as const;
  const world = deskWorld({ inside: { ann: buyer(fills, limit) }, outside: { maker }, venues: VENUES });
  world.kernel.run(2.9 * NS_PER_SECOND);
  expect([lotsOf(fills, "XSIM"), lotsOf(fills, "YSIM")]).toEqual([40, 30]);
  expect(world.desks[0].record.executions).toMatchObject([{ algorithm: "sweep", report: { filledLots: 70 } }]);
  const more = deskWorld({
    inside: { ann: buyer([], { ...limit, qtyLots: 100 }) },
    outside: { maker },
    venues: VENUES,
  });
  more.kernel.run(2.9 * NS_PER_SECOND);
  const resting = more.desks[0].path.execution.orders.working.map(({ plan }) => `${plan.qtyLots} at ${plan.market}`);
  expect(resting).toEqual(["20 at 0"]);
});

test("an order that names a dead venue is denied at once, and one that names none goes to the other", () => {
  const told: string[] = [];
  const buy = (order: object) => (agent: Agent, market: Market) =>
    void agent.submit(market, { side: "buy", qtyLots: 1, priceTicks: 99_000, ...order });
  const ann = scripted({ 21: buy({}), 25: buy({}), 26: buy({ route: "best" }), 45: buy({}) }, hearing(told));
  const world = deskWorld({ inside: { ann }, outside: { maker, seller }, venues: VENUES, network: NETWORK });
  const [{ path }] = world.desks;
  world.kernel.run(27 * NS_PER_SECOND);
  expect(told).toEqual([
    "2 denied: 0 filled, 0 left at 99000, venueOut",
    "3 accepted: 0 filled, 1 left at 99000, none",
  ]);
  expect(path.execution.orders.working.map(({ plan, status }) => [plan.market, status])).toEqual([
    [0, "unknown"],
    [1, "accepted"],
  ]);
  world.kernel.run(60 * NS_PER_SECOND);
  expect(told).toContain("4 accepted: 0 filled, 1 left at 99000, none");
});

test("a large order for the best venue is measured against the best prices of all of them", () => {
  const algorithm = { kind: "twap", durationNs: 4 * NS_PER_SECOND, slices: 2 } as const;
  const world = deskWorld({
    inside: { ann: buyer([], { algorithm }) },
    outside: { maker: quoting(4), seller },
    venues: VENUES,
    network: NETWORK,
  });
  world.kernel.run(10 * NS_PER_SECOND);
  // Bought at 100,006 at the one venue, sold at 99,990 at the other.
  expect(world.desks[0].record.executions).toMatchObject([{ report: { arrivalTicks: 99_998 } }]);
});

test("an order goes past a venue that is a little cheaper and far away, where prices move fast", () => {
  const fills: { readonly fill: Fill; readonly atNs: number }[] = [];
  const world = deskWorld({
    inside: { ann: buyer(fills, { qtyLots: 40 }) },
    outside: { maker, seller },
    venues: VENUES,
    network: NETWORK,
  });
  world.kernel.run(2.4 * NS_PER_SECOND);
  const { risk, execution } = world.desks[0].path;
  execution.health[0].latencyNs = NS_PER_SECOND;
  risk.desk.references[0].volatilityMillionths = 1_000;
  world.kernel.run(3 * NS_PER_SECOND);
  expect([lotsOf(fills, "XSIM"), lotsOf(fills, "YSIM")]).toEqual([0, 40]);
});
