import { describe, expect, test } from "vitest";

import type { AgentHandlers, NewOrder } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { CommandWord } from "../../model/command.ts";
import { sideOf } from "../../model/order-flags.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import type { Act } from "../../testing/desk/scripted-agent.ts";
import { hearing, quote, scripted } from "../../testing/desk/scripted-agent.ts";
import { VENUE } from "../../testing/scenario-text.ts";

const buyTen: Act = (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, priceTicks: 100_000 });

describe.each(["in place", "by another one"])("an order on a desk is replaced %s", (how) => {
  /** How many orders the desk has needed for it. */
  let orders = 0;

  function run(acts: Readonly<Record<number, Act>>, others: Readonly<Record<number, Act>>): readonly string[] {
    const told: string[] = [];
    const world = deskWorld({ inside: { ann: scripted(acts, hearing(told)) }, outside: { zoe: scripted(others) } });
    const { execution, risk } = world.desks[0].path;
    // As at a venue that has no such message.
    if (how === "by another one") execution.canReplace = () => false;
    world.kernel.run(10 * NS_PER_SECOND);
    expect(execution.orders.working).toEqual([]);
    orders = risk.state.nextOrder - 1;
    return told;
  }

  const sell = (qtyLots: number): Act => {
    return (agent, market) => void agent.submit(market, { side: "sell", qtyLots, priceTicks: 100_000 });
  };

  test("a replaced order keeps its id and its filled lots", () => {
    const replace: Act = (agent, market) => agent.replace(market, 1, { priceTicks: 99_000, qtyLots: 7 });
    const cancel: Act = (agent, market) => agent.cancel(market, 1);
    expect(run({ 1: buyTen, 3: replace, 4: cancel }, { 2: sell(2) })).toEqual([
      "1 accepted: 0 filled, 10 left at 100000, none",
      "1 buy 2 at 100000, 8 left",
      "1 replaced: 2 filled, 5 left at 99000, lostPriority",
      "1 canceled: 2 filled, 0 left at 99000, canceledByOwner",
    ]);
    expect(orders).toBe(how === "in place" ? 1 : 2);
  });

  test("by nothing where as much is filled already", () => {
    const replace: Act = (agent, market) => agent.replace(market, 1, { priceTicks: 99_000, qtyLots: 2 });
    expect(run({ 1: buyTen, 3: replace }, { 2: sell(2) }).at(-1)).toBe(
      "1 canceled: 2 filled, 0 left at 100000, replacedAway",
    );
  });

  test("in vain where it is done, or was never there", () => {
    const replace: Act = (agent, market) => agent.replace(market, 1, { priceTicks: 99_000, qtyLots: 20 });
    const refused = "1 requestRejected: 0 filled, 0 left at 0, unknownOrder";
    expect(run({ 1: buyTen, 3: replace }, { 2: sell(10) }).at(-1)).toBe(refused);
    expect(run({ 1: replace }, {})).toEqual([refused]);
  });
});

test("replaces that come faster than the venue answers end as the last of them, and one that is denied changes nothing", () => {
  const told: string[] = [];
  const replace =
    (...priceTicks: readonly number[]): Act =>
    (agent, market) => {
      for (const price of priceTicks) agent.replace(market, 1, { priceTicks: price, qtyLots: 20 });
    };
  const buyAndReplace: Act = (agent, market) => {
    buyTen(agent, market);
    replace(99_000, 99_100, 99_200)(agent, market);
  };
  const limits =
    "limits: [{ scope: portfolio, limit: positionLotsMax, value: 15 }, { scope: portfolio, limit: collarMax, value: 0.1% }]";
  const world = deskWorld({
    inside: { ann: scripted({ 2: buyAndReplace, 3: replace(99_300, 99_400), 4: replace(150_000) }, hearing(told)) },
    outside: { maker: scripted({ 1: quote(100_100) }) },
    desk: limits,
  });
  world.kernel.run(5 * NS_PER_SECOND);
  expect(told).toEqual([
    "1 accepted: 0 filled, 10 left at 100000, none",
    "1 replaced: 0 filled, 15 left at 99200, lostPriority",
    "1 replaced: 0 filled, 15 left at 99300, lostPriority",
    "1 replaced: 0 filled, 15 left at 99400, lostPriority",
    "1 requestRejected: 0 filled, 0 left at 0, priceCollar",
  ]);
  expect(world.venues[0].venue.books[0].orders()).toContainEqual(
    expect.objectContaining({ priceTicks: 99_400, leavesLots: 15 }),
  );
});

test("over a line that doubles and reorders messages an order is what the desk holds it to be", () => {
  const replaceOften = ({ market }: { readonly market: Market }): AgentHandlers => ({
    onStart: (agent) => void agent.setTimer(NS_PER_SECOND, 1),

    onTimer: (agent, isFirst) => {
      if (isFirst === 1) agent.submit(market, { side: "buy", qtyLots: 10, priceTicks: 99_000 });
      const random = agent.random("prices");
      agent.replace(market, 1, { priceTicks: random.integer(99_000, 99_003), qtyLots: random.integer(1, 3) });
      if (agent.nowNs < 30 * NS_PER_SECOND) agent.setTimer(100 * NS_PER_MILLISECOND);
    },
  });
  const link = "{ delay: 1ms, duplicate: 0.5, reorder: { probability: 0.3, holdBack: 60ms } }";
  const world = deskWorld({
    inside: { ann: replaceOften },
    network: `{ kind: routed, topology: { kind: mesh, places: [one, two] }, link: ${link}, transport: { orders: datagram }, at: { XSIM: one, alpha: two } }`,
  });
  let compared = 0;
  for (let atNs = 2 * NS_PER_SECOND; atNs < 20 * NS_PER_SECOND; atNs += 10 * NS_PER_MILLISECOND) {
    world.kernel.run(atNs);
    const [order] = world.desks[0].path.execution.orders.working;
    if (!isSettled(order)) continue;
    const { limitTicks: priceTicks, qtyLots: leavesLots } = order.plan;
    expect(world.venues[0].venue.books[0].orders()).toMatchObject([{ priceTicks, leavesLots }]);
    compared++;
  }
  expect(compared).toBeGreaterThan(100);
});

test("agents on a desk receive the phases of a market, and nothing is sent to one that is closed", () => {
  const told: string[] = [];
  const phases: string[] = [];
  const ann = scripted(
    { 1: (agent, market) => agent.subscribe(market, { depth: "auctions" }), 55: buyTen, 65: buyTen },
    { ...hearing(told), onPhase: (_, { phase }) => void phases.push(phase) },
  );
  const venue = VENUE.replace("{ name: XSIM,", "{ name: XSIM, rules: { auctions: { closing: 10s } },");
  const world = deskWorld({ inside: { ann }, duration: "1m", venues: [venue] });
  world.kernel.run(70 * NS_PER_SECOND);
  expect(phases).toEqual(["continuous", "auction", "closed"]);
  expect(told.filter((line) => line.startsWith("2"))).toEqual(["2 denied: 0 filled, 0 left at 100000, outsideWindow"]);
});

test("the desk sizes an order, and denies one of less than a lot", () => {
  const told: string[] = [];
  const ann = scripted(
    {
      // A hundredth of a percent of 10,000,000 USD is 1,000 USD; 5.10 USD a lot would be lost.
      2: (agent, market) => {
        const size = { kind: "fixedFraction", fraction: 0.0001 } as const;
        agent.submit(market, { side: "buy", size, orderType: "market", exits: { stopTicks: 99_500 } });
      },
      // Volatility is still unknown after two seconds.
      3: (agent, market) => {
        agent.submit(market, { side: "buy", size: { kind: "volatilityTarget", dailyVolatility: 0.01 }, priceTicks: 1 });
      },
    },
    hearing(told),
  );
  deskWorld({ inside: { ann }, outside: { maker: scripted({ 1: quote(100_000) }) } }).kernel.run(5 * NS_PER_SECOND);
  expect(told).toEqual([
    "1 accepted: 0 filled, 196 left at 0, none",
    "1 buy 196 at 100010, 0 left",
    "2 denied: 0 filled, 0 left at 1, invalidIntent",
  ]);
});

test("an agent receives order events after it has the id, and in order of submission", () => {
  const told: string[] = [];
  const known = new Set<number>();
  const deny: Act = (agent, market) => {
    for (const priceTicks of [0, -1, 100_000]) known.add(agent.submit(market, { side: "buy", qtyLots: 1, priceTicks }));
    // An unsent or contingent order ends during the cancel call.
    const waits = agent.submit(market, { side: "buy", qtyLots: 1, orderType: "stop", triggerTicks: 110_000 });
    agent.cancel(market, waits);
    known.add(waits);
    told.push("done");
  };
  const handlers: AgentHandlers = {
    onOrder: (_, { orderId, status }) => void told.push(`${orderId} ${status} ${known.has(orderId)}`),
  };
  deskWorld({ inside: { ann: scripted({ 1: deny }, handlers) } }).kernel.run(2 * NS_PER_SECOND);
  expect(told).toEqual([
    "done",
    "1 denied true",
    "2 denied true",
    "4 accepted true",
    "4 canceled true",
    "3 accepted true",
  ]);
});

test("a venue treats the orders of a desk's agents as those of all others", () => {
  const orders: readonly NewOrder[] = [
    { side: "buy", qtyLots: 10, priceTicks: 99_000, displayLots: 2 },
    { side: "buy", qtyLots: 10, priceTicks: 99_000, hidden: true, timeInForce: "DAY" },
    { side: "buy", qtyLots: 10, priceTicks: 100_010, postOnly: "slide" },
    { side: "buy", qtyLots: 10, priceTicks: 99_000, timeInForce: "GTD", expireTimeNs: 5 * NS_PER_SECOND },
  ];
  const submit: Act = (agent, market) => {
    for (const order of orders) agent.submit(market, order);
  };
  const told: string[] = [];
  const world = deskWorld({
    inside: {
      ann: scripted(
        { 2: submit, 3: (agent, market) => agent.submit(market, { ...orders[0], route: "best" }) },
        hearing(told),
      ),
    },
    outside: { zoe: scripted({ 2: submit }), maker: scripted({ 1: quote(100_000) }) },
  });
  const sent: unknown[] = [];
  world.venues[0].listeners.add({
    command: (_, words, at) => {
      const doubles = new Float64Array(words.buffer, words.byteOffset, words.length >> 1);
      if (words[at] === RecordKind.submitOrder && sideOf(words[at + CommandWord.flags]) === Side.buy)
        sent.push([
          words[at + CommandWord.flags],
          words[at + CommandWord.displayLots],
          doubles[(at + CommandWord.expireTimeNs) >> 1],
        ]);
    },
    report: () => {},
  });
  world.kernel.run(6 * NS_PER_SECOND);
  const [, ...both] = sent;
  expect(both).toHaveLength(2 * orders.length);
  expect(both.slice(0, orders.length)).toEqual(both.slice(orders.length));
  expect(told.slice(-2)).toEqual([
    "5 denied: 0 filled, 0 left at 99000, invalidIntent",
    "4 expired: 0 filled, 0 left at 99000, none",
  ]);
});

test("a desk keeps to the rates that its venues have published", () => {
  const submitThirty: Act = (agent, market) => {
    for (let order = 1; order <= 30; order++) buyTen(agent, market);
  };
  const venue = VENUE.replace("{ name: XSIM,", "{ name: XSIM, rules: { rateLimit: { perSecond: 10, burst: 5 } },");
  const statusesOf = (side: "inside" | "outside"): readonly string[] => {
    const statuses: string[] = [];
    const handlers: AgentHandlers = { onOrder: (_, { status }) => void statuses.push(status) };
    const other = { [side === "inside" ? "outside" : "inside"]: { zoe: scripted({}) } };
    const world = deskWorld({
      inside: {},
      ...other,
      [side]: { ann: scripted({ 1: submitThirty }, handlers) },
      venues: [venue],
    });
    world.kernel.run(10 * NS_PER_SECOND);
    return statuses;
  };
  expect(statusesOf("inside")).toEqual(Array(30).fill("accepted"));
  expect(statusesOf("outside").filter((status) => status === "rejected")).toHaveLength(25);
});

test("one agent's bad orders do not lock other agents out of the venue", () => {
  const told: string[] = [];
  const venue = VENUE.replace("{ name: XSIM,", "{ name: XSIM, rules: { orderLimits: { maxQty: 50 } },");
  const buySixty: Act = (agent, market) => {
    for (let order = 1; order <= 9; order++) agent.submit(market, { side: "buy", qtyLots: 60, priceTicks: 100_000 });
  };
  const inside = { ann: scripted({ 1: buySixty }, hearing([])), ben: scripted({ 2: buyTen }, hearing(told)) };
  const world = deskWorld({ inside, venues: [venue] });
  world.kernel.run(3 * NS_PER_SECOND);
  expect(told).toEqual(["1 accepted: 0 filled, 10 left at 100000, none"]);
});
