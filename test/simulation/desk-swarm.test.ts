import { expect, test } from "vitest";

import type { Agent, AgentFactory, Exits, Market, NewOrder, SizedOrder } from "../../src/api/agents.ts";
import type { RandomStream } from "../../src/core/random.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../src/core/units.ts";
import type { DeskObserver } from "../../src/desk/model/desk-observer.ts";
import type { OrderRecord } from "../../src/desk/model/order-record.ts";
import { rowsOf } from "../../src/desk/risk/scope.ts";
import { Side } from "../../src/model/side.ts";
import { deskWorld } from "../../src/testing/desk/desk-world.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { extent } from "../../src/testing/extent.ts";
import { VENUE } from "../../src/testing/scenario-text.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

const AGENTS = 8;
const SECONDS = 40;
/** In lots, over all markets of a scope each. */
const AGENT_LOTS = 60;
const DESK_LOTS = 150;
/** From that time on no more than so many. */
const LOWERED = { atNs: 28 * NS_PER_SECOND, lots: 80 };

/** Anything that a program gone wrong may come up with, beside what makes sense. */
const WEIRD = [Number.NaN, Infinity, -Infinity, -1, 0, 0.5, 2 ** 31, 2 ** 53, 1e300];

function pick<Item>(random: RandomStream, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)];
}

function order(random: RandomStream): NewOrder | SizedOrder {
  const number = (low: number, high: number): number =>
    random.chance(0.05) ? pick(random, WEIRD) : random.integer(low, high);
  const price = (): number => number(99_900, 100_100);
  const side = pick(random, ["buy", "sell"] as const);
  const exits: Exits = {
    ...(random.chance(0.5) ? { stopTicks: price() } : { trailTicks: number(1, 100) }),
    ...(random.chance(0.5) ? { profitTicks: price() } : {}),
  };
  const plain = { side, qtyLots: number(1, 100), priceTicks: price(), reduceOnly: random.chance(0.1) } as const;
  const { priceTicks: _price, ...unpriced } = plain;
  const durationNs = number(1, 10) * NS_PER_SECOND;
  const slices = number(1, 20);
  const timeInForce = pick(random, ["GTC", "IOC", "FOK", "DAY"] as const);
  switch (random.integer(0, 17)) {
    case 0:
      return { ...unpriced, orderType: "market", timeInForce: "IOC" };
    case 1:
      return { ...plain, exits };
    case 2:
      return { ...unpriced, orderType: "stop", triggerTicks: price(), trailTicks: number(1, 50) };
    case 3:
      return { ...plain, oco: { side: pick(random, ["buy", "sell"] as const), triggerTicks: price() } };
    case 4:
      return { ...plain, algorithm: { kind: "twap", durationNs, slices }, exits };
    case 5:
      return { ...plain, algorithm: { kind: "iceberg", durationNs, slices, displayLots: number(1, 9) }, route: "best" };
    case 6:
      return { ...plain, algorithm: { kind: "vwap", durationNs, volumes: [number(0, 3), number(0, 3)] } };
    case 7:
      return { ...plain, route: "best", timeInForce: pick(random, ["GTC", "IOC"] as const) };
    case 8: {
      const { side: way, priceTicks } = plain;
      return { side: way, priceTicks, size: { kind: "fixedFraction", fraction: number(0, 1) }, exits };
    }
    case 9:
      return { ...plain, algorithm: { kind: "pov", durationNs, slices, share: number(1, 10) / 10 }, timeInForce };
    case 10:
      return {
        ...unpriced,
        orderType: "market",
        algorithm: { kind: "shortfall", durationNs, slices, urgency: number(0, 5) },
      };
    case 11:
      return { ...plain, orderType: "stopLimit", triggerTicks: price(), timeInForce, exits };
    case 12:
      return { ...plain, postOnly: pick(random, ["reject", "slide"] as const), displayLots: number(1, 9) };
    case 13:
      return {
        ...plain,
        timeInForce: "GTD",
        expireTimeNs: number(1, SECONDS) * NS_PER_SECOND,
        hidden: random.chance(0.5),
      };
    case 14: {
      const size = {
        kind: "kelly",
        winProbability: number(5, 9) / 10,
        payoff: number(1, 3),
        fractionMax: number(1, 9) / 1000,
      } as const;
      return {
        side,
        orderType: "market",
        size: random.chance(0.5) ? size : { kind: "volatilityTarget", dailyVolatility: number(1, 9) / 1000 },
      };
    }
    case 15:
      return { ...plain, reduceOnly: true, timeInForce };
    case 16:
      return { ...plain, timeInForce };
    default:
      return plain;
  }
}

/** An agent may use its objects again once it has handed them over. */
function scribbleOn(terms: object): void {
  for (const [key, value] of Object.entries<unknown>({ ...terms })) {
    if (typeof value === "object" && value !== null) scribbleOn(value);
    else Reflect.set(terms, key, Number.NaN);
  }
}

/** Ten times a second does whatever comes to its mind. */
const gremlin: AgentFactory = ({ markets }) => {
  let last = 0;
  const act = (agent: Agent, market: Market, random: RandomStream): void => {
    const known = random.integer(1, last + 1);
    const number = random.integer(0, 19);
    if (number === 0) agent.cancelAll(market);
    else if (number <= 4) agent.cancel(market, known);
    else if (number <= 7)
      agent.replace(market, known, { priceTicks: random.integer(99_900, 100_100), qtyLots: random.integer(-5, 99) });
    else {
      const terms = order(random);
      last = agent.submit(market, terms);
      scribbleOn(terms);
    }
  };
  return {
    onStart: (agent) => void agent.setTimer(1.5 * NS_PER_SECOND),
    onTimer: (agent) => {
      agent.setTimer(100 * NS_PER_MILLISECOND);
      const random = agent.random("ideas");
      act(agent, pick(random, markets), random);
    },
  };
};

/** What may still be filled of orders that nobody has taken back. */
function wantedLots(working: readonly OrderRecord[], market: number, side: Side): number {
  let lots = 0;
  for (const { plan, filledLots, replace, isUnwanted } of working) {
    if (isUnwanted || plan.market !== market || plan.side !== side) continue;
    lots += Math.max(plan.qtyLots, replace?.qtyLots ?? 0) - filledLots;
  }
  return lots;
}

const VENUES = [VENUE, VENUE.replace("XSIM", "YSIM")];
/** One packet in fifty is lost, and one venue dies for a while. */
const NETWORK =
  "{ kind: routed, topology: { kind: mesh, places: [one, two, office] }, link: { delay: 2ms, loss: { kind: bernoulli, probability: 0.02 } }, transport: { orders: datagram }, at: { XSIM: one, YSIM: two, alpha: office, maker: one }, faults: [{ kind: crash, at: 15s, for: 10s, who: [XSIM] }] }";

const SEEDS = Array.from({ length: extent({ suite: 3, soak: 200 }) }, (_, number) => number + 1);

test.each(SEEDS)("whatever a swarm gone wrong wants, no limit is passed and the books are the venues' (%i)", (seed) => {
  const names = Array.from({ length: AGENTS }, (_, number) => `gremlin${number}`);
  const agentLimits = names.map(
    (name) => `{ scope: agent, of: ${name}-1, limit: positionLotsMax, value: ${AGENT_LOTS} }`,
  );
  const limits = [
    ...agentLimits,
    `{ scope: portfolio, limit: positionLotsMax, value: ${DESK_LOTS} }`,
    "{ scope: portfolio, limit: grossExposureMax, value: 250000 }",
    "{ scope: venue, of: YSIM, limit: netExposureMax, value: 100000 }",
    "{ scope: portfolio, limit: ordersPerSecondMax, value: 40 }",
    "{ scope: portfolio, limit: collarMax, value: 0.1% }",
    "{ scope: portfolio, limit: orderLotsMax, value: 50, at: 20s }",
    `{ scope: portfolio, limit: positionLotsMax, value: ${LOWERED.lots}, at: ${LOWERED.atNs / NS_PER_SECOND}s }`,
  ];
  const moving = Object.fromEntries(
    Array.from({ length: SECONDS }, (_, second) => [second + 1, quote(100_000 + 30 * ((second * 7) % 5) - 60, 60)]),
  );
  const world = deskWorld({
    inside: Object.fromEntries(names.map((name) => [name, gremlin])),
    outside: {
      maker: scripted(moving),
      other: ({ markets, ...setup }) => scripted(moving)({ ...setup, markets, market: markets[1] }),
    },
    desk: `limits: [${limits.join(", ")}], ${seed % 2 === 0 ? "netting: { window: 5ms }, " : ""}reconcileEvery: 2s, kill: [{ at: ${SECONDS}s, grade: halt }]`,
    seed,
    venues: VENUES,
    network: NETWORK,
    rest: "expect: [{ value: desks.alpha.audit.breaches, is: 0 }]\n",
  });
  const [desk] = world.desks;
  const { exposure, roster } = desk.path.risk.desk;
  const { total } = rowsOf(roster);
  let events = 0;
  const worst = { agent: 0, desk: 0, beyondFor: 0 };
  let beyondFor = 0;
  const look = (): void => {
    events++;
    for (const market of [0, 1]) {
      for (const side of [Side.buy, Side.sell]) {
        for (let agent = 1; agent <= AGENTS; agent++)
          worst.agent = Math.max(worst.agent, exposure.worst(agent, market, side));
        worst.desk = Math.max(worst.desk, exposure.worst(total, market, side));
      }
    }
  };
  const onValued = (): void => {
    if (desk.acting.nowNs <= LOWERED.atNs) return;
    let isBeyond = false;
    for (const market of [0, 1]) {
      for (const side of [Side.buy, Side.sell]) {
        // What is held already may be beyond it, and nothing that is still wanted: but until the desk has looked.
        const held = exposure.held(total, market) * (side === Side.buy ? 1 : -1);
        const wanted = wantedLots(desk.path.execution.orders.working, market, side);
        isBeyond ||= held + wanted > Math.max(LOWERED.lots, held);
      }
    }
    beyondFor = isBeyond ? beyondFor + 1 : 0;
    worst.beyondFor = Math.max(worst.beyondFor, beyondFor);
  };
  const watcher: DeskObserver = { onDecided: look, onFill: look, onFinal: look, onAccepted: look, onValued };
  desk.observers.add(watcher);
  // Whoever sent such an order would wait for its end for ever.
  const endedUnannounced: number[] = [];
  desk.observers.add({
    onDecided: (_intent, outcome) => {
      if (outcome.kind === "placed" && outcome.order.closedNs < Infinity)
        endedUnannounced.push(outcome.order.plan.number);
    },
  });
  world.kernel.run((SECONDS + 100) * NS_PER_SECOND);
  expect(endedUnannounced).toEqual([]);
  expect(worst.agent).toBeLessThanOrEqual(AGENT_LOTS);
  expect(worst.desk).toBeLessThanOrEqual(DESK_LOTS);
  expect(worst.beyondFor).toBeLessThanOrEqual(1);
  // The swarm was held back by the limits, and not by having nothing to say.
  expect(worst.desk).toBeGreaterThan(0.9 * DESK_LOTS);
  expect(events).toBeGreaterThan(3_000);
  const [audit] = world.audits;
  expect(audit.breaches).toEqual([]);
  expect(audit.ordersAudited).toBeGreaterThan(500);
  expect(desk.path.execution.orders.working).toEqual([]);
  expect(compareBooks(desk, world)).toEqual([]);
  const reasons = new Set(desk.record.denials.flatMap((denials) => [...denials.keys()]));
  expect([...reasons]).toEqual(expect.arrayContaining(["invalidIntent", "position", "orderRate", "priceCollar"]));
});
