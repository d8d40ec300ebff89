import { expect, test } from "vitest";

import type { AgentHandlers, FeedOptions, NewOrder } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { deskScenario, deskWorld, factoriesOf } from "../../testing/desk/desk-world.ts";
import type { Act } from "../../testing/desk/scripted-agent.ts";
import { hearing, quote, scripted } from "../../testing/desk/scripted-agent.ts";
import { World } from "../world.ts";

const submit = (order: Partial<NewOrder> = {}): Act => {
  return (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, priceTicks: 99_000, ...order });
};
const submitUnpriced = (order: Partial<NewOrder>): Act => {
  return (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, ...order });
};
const replace = (priceTicks: number, qtyLots: number, order = 1): Act => {
  return (agent, market) => agent.replace(market, order, { priceTicks, qtyLots });
};
const cancel = (order = 1): Act => {
  return (agent, market) => agent.cancel(market, order);
};
const cancelAll: Act = (agent, market) => agent.cancelAll(market);
const subscribe = (options: FeedOptions): Act => {
  return (agent, market) => agent.subscribe(market, options);
};
const atOnce = (...acts: readonly Act[]): Act => {
  return (agent, market) => {
    for (const act of acts) act(agent, market);
  };
};

/** An agent's events, unordered: their order depends on whether the desk or the venue answers. */
function heard(where: "inside" | "outside", acts: Readonly<Record<number, Act>>): readonly string[] {
  const told: string[] = [];
  const handlers: AgentHandlers = {
    onOrder: (_, { orderId, status, filledLots, leavesLots, priceTicks, reason }) => {
      told.push(`${orderId} ${status}: ${filledLots} filled, ${leavesLots} left at ${priceTicks} ${reason}`);
    },
    onFill: (_, { orderId, qtyLots, priceTicks }) => void told.push(`${orderId} filled ${qtyLots} at ${priceTicks}`),
    onQuote: (_, { bidTicks, firstSequence, lastSequence }) =>
      void told.push(`bid ${bidTicks} of ${firstSequence} to ${lastSequence}`),
    onTrade: (_, { qtyLots, priceTicks }) => void told.push(`traded ${qtyLots} at ${priceTicks}`),
    onSnapshot: (_, { bids, asks }) => void told.push(`book ${JSON.stringify([bids[0].lots, asks[0].lots])}`),
    onLevel: (_, { side, priceTicks, lots }) => void told.push(`${side} ${lots} at ${priceTicks}`),
    onPhase: (_, { phase }) => void told.push(phase),
  };
  const ann = scripted(acts, handlers);
  const outside = {
    maker: scripted({ 1: quote(100_000), 5: quote(100_020) }),
    ...(where === "outside" ? { ann } : {}),
  };
  const inside = where === "inside" ? { ann } : { zoe: scripted({}) };
  deskWorld({ inside, outside }).kernel.run(9.5 * NS_PER_SECOND);
  return told.toSorted();
}

test.each<[string, Readonly<Record<number, Act>>]>([
  ["a replace by nothing", { 2: submit(), 3: replace(99_000, 0) }],
  ["a replace by less than nothing", { 2: submit(), 3: replace(99_000, -5) }],
  ["a replace by the same", { 2: submit(), 3: replace(99_000, 10) }],
  ["a replace that takes", { 2: submit(), 3: replace(100_010, 12) }],
  ["a replace before the answer", { 2: atOnce(submit(), replace(99_100, 5)) }],
  ["a replace of an order that is done", { 2: submit({ priceTicks: 100_010 }), 3: replace(99_000, 5) }],
  ["a replace, and then a cancel", { 2: submit(), 3: atOnce(replace(99_100, 5), cancel()) }],
  ["a cancel, and then a replace", { 2: submit(), 3: atOnce(cancel(), replace(99_100, 5)) }],
  ["a cancel before the answer", { 2: atOnce(submit(), cancel()) }],
  ["a cancel of an order that was never there", { 2: cancel(7), 3: replace(99_000, 5, 7) }],
  ["a cancel of one that is gone", { 2: submit(), 3: cancel(), 4: cancel(), 5: replace(99_000, 5) }],
  ["a cancel of all", { 2: atOnce(submit(), submit()), 3: cancelAll }],
  ["an unfilled remainder", { 2: submit({ qtyLots: 2_000, priceTicks: 100_010, timeInForce: "IOC" }) }],
  ["all or nothing", { 2: submit({ qtyLots: 2_000, priceTicks: 100_010, timeInForce: "FOK" }) }],
  ["a maker that would take", { 2: submit({ priceTicks: 100_010, postOnly: "reject" }) }],
  ["a maker that is moved away", { 2: submit({ priceTicks: 100_010, postOnly: "slide" }), 3: cancel() }],
  ["a replace that is moved away", { 2: submit({ postOnly: "slide" }), 3: replace(100_010, 10) }],
  ["a replace that takes lots away", { 2: submit(), 3: replace(99_000, 5) }],
  ["more than there is at the market", { 2: submitUnpriced({ orderType: "market", qtyLots: 2_000 }) }],
  ["the market while it bids far from it", { 2: submit(), 3: submitUnpriced({ side: "sell", orderType: "market" }) }],
  [
    "a stop that the price has passed",
    {
      2: submitUnpriced({ orderType: "market" }),
      3: submitUnpriced({ orderType: "stop", triggerTicks: 100_000 }),
    },
  ],
  [
    "feeds that there are not",
    { 2: atOnce(subscribe({ mode: "conflated" }), subscribe({ depth: "trades", mode: "snapshots" })) },
  ],
  ["the end of a feed that it has not", { 2: (agent, market) => agent.unsubscribe(market, { depth: "levels" }) }],
  ["a canceled stop", { 2: submitUnpriced({ orderType: "stop", triggerTicks: 101_000 }), 3: cancelAll }],
])("an agent receives the same events with and without a desk for %s", (_, acts) => {
  expect(heard("inside", acts)).toEqual(heard("outside", acts));
});

test.each<FeedOptions>([
  {},
  { mode: "conflated", intervalNs: NS_PER_SECOND },
  { mode: "snapshots", intervalNs: NS_PER_SECOND },
  { depth: "trades" },
  { depth: "levels" },
  { depth: "levels", mode: "conflated", intervalNs: NS_PER_SECOND },
  { depth: "levels", mode: "snapshots", intervalNs: NS_PER_SECOND },
  { depth: "auctions" },
])("a late subscriber to %j receives a snapshot and then changes, with and without a desk", (options) => {
  const acts = { 3: subscribe(options), 4: submit({ priceTicks: 100_010 }), 7: subscribe(options) };
  const inside = heard("inside", acts);
  expect(inside.length).toBeGreaterThan(3);
  expect(inside).toEqual(heard("outside", acts));
});

test.each<[Readonly<Record<string, string>>, string]>([
  [{ side: "SELL" }, 'side: expected buy or sell, found "SELL"'],
  [{ orderType: "Market" }, 'orderType: expected limit or market or stop or stopLimit, found "Market"'],
  [{ timeInForce: "ioc" }, 'timeInForce: expected GTC or IOC or FOK or GTD or DAY, found "ioc"'],
])("an order with %j stops its agent, on a desk as without one", (words, message) => {
  const acts = { 2: submit(words) };
  expect(() => heard("inside", acts)).toThrow(message);
  expect(() => heard("outside", acts)).toThrow(message);
});

test("a limit order without a price never goes at the market", () => {
  const order = { side: "buy", qtyLots: 10 } as const;
  const acts: Readonly<Record<number, Act>> = {
    2: (agent, market) => void agent.submit(market, order),
    3: (agent, market) => void agent.submit(market, { ...order, oco: { triggerTicks: 101_000 } }),
  };
  expect(heard("inside", acts)).toEqual([
    "1 denied: 0 filled, 0 left at NaN invalidIntent",
    "2 denied: 0 filled, 0 left at NaN invalidIntent",
  ]);
  expect(() => heard("outside", acts)).toThrow("priceTicks is a whole number");
});

/** An agent's events in a book with 10 lots at the touch and 10 that are 30 % away. At 6 s a buyer lifts the near offers. */
function inThinBook(where: "inside" | "outside", acts: Readonly<Record<number, Act>>, desk = ""): readonly string[] {
  const told: string[] = [];
  const ann = scripted(acts, hearing(told));
  const maker = scripted({
    1: atOnce(quote(100_000, 10), submit({ priceTicks: 70_000 }), submit({ side: "sell", priceTicks: 130_000 })),
    6: atOnce(cancelAll, submit({ priceTicks: 102_000 })),
  });
  const agents =
    where === "inside"
      ? { inside: { ann }, outside: { maker } }
      : { inside: { zoe: scripted({}) }, outside: { maker, ann } };
  const scenario = deskScenario({ ...agents, desk });
  // A venue counts inventory as a position.
  for (const { account } of scenario.agents) Object.assign(account, { inventory: "0" });
  new World(scenario, { journal: discardingJournal, factories: factoriesOf(agents) }).kernel.run(9 * NS_PER_SECOND);
  return told;
}

test.each<[Partial<NewOrder>, string]>([
  [{}, "10 filled, 0 left at 0, marketRemainder"],
  [{ side: "sell" }, "10 filled, 0 left at 0, marketRemainder"],
  [{ timeInForce: "FOK" }, "0 filled, 0 left at 0, fokNotFillable"],
])("an entry at the market with %j takes no price that is 30% away, as it would without a desk", (fields, end) => {
  const acts = { 2: submitUnpriced({ orderType: "market", qtyLots: 15, ...fields }) };
  expect(inThinBook("inside", acts).at(-1)).toBe(`1 canceled: ${end}`);
  expect(inThinBook("outside", acts).at(-1)).toMatch(/ 5 at (70000|130000), 0 left/);
});

test.each([true, false])("a displaced reduce-only order still closes the rest (reduceOnly: %s)", (reduceOnly) => {
  const acts = {
    2: submitUnpriced({ orderType: "market" }),
    3: submit({ side: "sell", priceTicks: 101_000, reduceOnly: true }),
    4: submitUnpriced({ side: "sell", orderType: "market", qtyLots: 4, reduceOnly }),
  };
  for (const where of ["inside", "outside"] as const)
    expect(
      inThinBook(where, acts)
        .join()
        .match(/sell \d+ at \d+/g),
    ).toEqual(["sell 4 at 99990", "sell 6 at 101000"]);
});
