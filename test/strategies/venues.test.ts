// One symbol at two venues.
import { expect, test } from "vitest";
import type { Bar } from "../../src/agents/bar.ts";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { fullName } from "../../src/agents/market-name.ts";
import { messageOf } from "../../src/agents/guard/isolation.ts";
import type { Market } from "../../src/agents/market.ts";
import { madeUpMarket } from "../../src/agents/models/made-up-data.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import { BarFeed, type BarFeedHost } from "../../src/agents/strategy/bar-feed.ts";
import type { BarSettings } from "../../src/agents/strategy/bar-settings.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { atTwoVenues } from "./two-venues.ts";

type Look = (agent: RunningAgent, markets: readonly Market[], bars: readonly Bar[]) => unknown;

const IDLE = defineAgent(() => ({ onBars: () => undefined }));
const named = (markets: readonly Market[]): string => markets.map((market) => fullName(market)).join(" ");

/** What `look` returns or throws at the last close. */
function seenBy(look: Look, settings: BarSettings = {}, group?: string): unknown {
  let seen: unknown;
  const create = defineAgent(({ markets }) => ({
    onBars(agent, bars) {
      try {
        seen = look(agent, markets, bars);
      } catch (error) {
        seen = messageOf(error);
      }
    },
  }));
  atTwoVenues(onBarsOf(create, settings), group);
  return seen;
}

test.each([
  [{}, "A@y B@y A@x B@x", "A@x A@y B@x B@y"],
  [{ symbols: ["A"] }, "A@y A@x", "A@x A@y"],
  [{ symbols: ["A@X", "B@y"] }, "B@y A@x", "A B"],
  [{ watch: ["B", "A@x"] }, "A@y", "A"],
])("with %j, markets and bars come venue by venue", (settings, order, symbols) => {
  const seen = seenBy((agent, markets, bars) => {
    for (const name of agent.symbols) agent.holding(name);
    return [named(markets), named(bars.map(({ market }) => market)), agent.symbols.join(" ")];
  }, settings);
  expect(seen).toEqual([order, order, symbols]);
});

test("a target gives each venue its own weight", () => {
  const held = seenBy((agent, markets) => {
    agent.target({ "A@X": 0.105, "A@y": 0.41 });
    return markets.map((market) => agent.holding(market).qty);
  });
  expect(held).toEqual([20, 0, 10, 0]);
});

test.each<[string, Look]>([
  ["buy", (agent) => agent.buy("A", { qty: 1 })],
  ["history", (agent) => agent.history("A")],
  ["trades", (agent) => agent.trades("A")],
  ["target", (agent) => agent.target({ A: 0.1 })],
])("%s refuses an ambiguous symbol", (_, look) => {
  expect(seenBy(look)).toMatch(/several venues list A, so write A@[xy] or A@[xy]$/);
});

test("a copy gets the bars of its first market, and reads and trades its symbol at each venue", () => {
  const called = new Set<Market>();
  let seen: unknown;
  const create = defineAgent(({ markets, indicators }) => {
    if (markets.length !== 2) throw new Error("expected two legs");
    const other = markets[1];
    const mean = indicators.sma(2, { market: other });
    return {
      onBar(agent, bar) {
        called.add(bar.market);
        if (agent.holding(other).qty === 0) agent.buy(other, { qty: 3 });
        seen = [named(markets), mean.value, agent.history("B@x", 1)[0].close, agent.holding("B@x").qty];
      },
    };
  });
  atTwoVenues(create, "symbol: B, venues: [Y, X]");
  expect([named([...called]), seen]).toEqual(["B@y", ["B@y B@x", 100, 100, 3]]);
});

test("a strategy without `venues` keeps its universe, and is told how to widen it", () => {
  expect(seenBy((agent, markets) => [named(markets), agent.history("A", 1)[0].close], {}, "")).toEqual([
    "A@x B@x",
    100,
  ]);
  const hint = "mine sees only the markets of X: to trade at Y too, give it `venues: [X, Y]` in the scenario";
  const isTold = (group: string): boolean => atTwoVenues(IDLE, group).desks[0].record.notices.has(hint);
  expect([isTold(""), isTold("venues: [X]")]).toEqual([true, false]);
});

test.each(["venues: [X, Z]", "venues: [X, X]", "venues: [X], venue: Y"])("%s is refused", (group) => {
  expect(() => atTwoVenues(IDLE, group)).toThrow(/two\.yaml/);
});

test("a handled fill is told from another venue's with the same trade id", () => {
  const { memory } = atTwoVenues(IDLE).desks[0].agents.onBars;
  const fill = {
    symbol: "A",
    side: "buy",
    tradeId: "7",
    orderId: 1,
    price: 1,
    qty: 1,
    fee: 0,
    slippage: 0,
    liquidity: "taker",
    exit: undefined,
  } as const;
  const saved = {
    kind: "strategySaved",
    agent: "mine-1",
    closeMs: 0,
    state: undefined,
    lastOrderId: 1,
    orders: [],
    endedOrders: [],
    exits: [],
  } as const;
  memory.follow({ ...saved, fills: [{ ...fill, venue: "X" }], seen: { ...fill, venue: "Y" } });
  expect(memory.of("mine-1")?.fills).toHaveLength(1);
});

test("bars go on while a venue is out from the start, and its past comes when it is back", () => {
  const intervalMs = 60_000;
  const markets = [
    { ...madeUpMarket("A", 0), venue: "X" },
    { ...madeUpMarket("A", 0), venue: "Y" },
  ];
  const timers = new Set<{ timeMs: number; run: () => void }>();
  let nowMs = 10 * intervalMs;
  const host: BarFeedHost = {
    nowMs: () => nowMs,
    at: (timeMs, run) => void timers.add({ timeMs, run }),
    ask({ venue, fromMs, toMs }, onAnswer) {
      if (venue === "Y" && nowMs < 12 * intervalMs) return onAnswer("it is out");
      const length = (toMs - fromMs) / intervalMs;
      return onAnswer({ rows: Array.from({ length }, (_, at) => [fromMs + at * intervalMs, 1, 1, 1, 1, 1]) });
    },
    followTrades: () => 0,
    madeUpPast: () => [],
    isInDoubt: () => false,
    notice: () => undefined,
  };
  const got: string[] = [];
  const onBars = (bars: readonly Bar[]): void =>
    void got.push(bars.map(({ market, closeMs }) => `${market.venue}${closeMs / intervalMs}`).join(" "));
  const request = { markets, intervalMs, count: 2, sinceMs: undefined };
  new BarFeed(host, intervalMs).follow(0, request, { onPast: ({ bars }) => onBars(bars), onBars });
  for (; nowMs < 13 * intervalMs; nowMs += 1_000)
    for (const timer of timers) if (timer.timeMs <= nowMs && timers.delete(timer)) timer.run();
  expect(got).toEqual(["X9 X10", "X10 X11", "X12 Y9 Y10 Y11 Y12"]);
});
