// A desk at an exchange, whose line the test plays.
import { expect, test } from "vitest";
import type { AgentFactory, BookLevel, FeedOptions } from "../../agents/port.ts";
import type { LineMessage, LineRequest } from "../../connectors/remote/exchange-adapter.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { readStructured, structuredRecords } from "../../model/structured.ts";
import { SimulatedJournal } from "../../testing/desk/simulated-journal.ts";
import { prepareDesk, StandaloneDesk } from "./standalone-desk.ts";
import { parseScenario } from "../scenario/parse.ts";

const INTERVAL_NS = 1e8;
const SNAPSHOTS: FeedOptions = { depth: "levels", mode: "snapshots", levels: 2, intervalNs: INTERVAL_NS };
const level = (priceTicks: number) => ({ priceTicks, lots: 5 });
const BOOK = { kind: "bookSnapshot", bids: [99, 98, 97].map(level), asks: [101, 102, 103].map(level) } as const;
const QUOTE = { kind: "quote", bidTicks: 99, bidLots: 5, askTicks: 101, askLots: 5 } as const;
const textOf = (levels: readonly BookLevel[]) =>
  levels.map(({ lots, priceTicks }) => `${lots}@${priceTicks}`).join(" ");

function subscribed(options: FeedOptions, { venue = "exchange: binance" } = {}) {
  const seen: string[] = [];
  const create: AgentFactory = ({ market }) => ({
    onStart: (agent) => agent.subscribe(market, options),
    onSnapshot: (_agent, { bids, asks }) => void seen.push(`${textOf(bids)} | ${textOf(asks)}`),
    onLevel: (_agent, change) => void seen.push(`${change.side} ${textOf([change])}`),
  });
  const scenario = parseScenario(
    `version: 1
name: feed
venues: [{ name: X, ${venue}, instruments: [{ symbol: A, base: A, quote: USD, tick: 1, lot: 1 }] }]
desks: [{ name: alpha, rateLimits: [{ messages: 7, per: 1s }] }]
agents: [{ name: mine, file: agent, desk: alpha }]`,
    "feed.yaml",
  );
  const journal = new SimulatedJournal(() => undefined, []).open();
  const desk = prepareDesk(scenario, { name: "alpha", factories: new Map([["agent", create]]), journal });
  const { kernel, venues } = new StandaloneDesk(scenario, { desk, startNs: 0, life: 1 });
  const streams: string[] = [];
  venues[0].relay.outside = (words) => {
    const request = readStructured(words, 0) as LineRequest;
    if (request.kind === "subscribe") streams.push(request.stream);
  };
  let nowNs = 0;
  kernel.run(nowNs);
  const tell = (message: LineMessage): void => {
    kernel.inject(0, structuredRecords(RecordKind.structured, message), ++nowNs);
    kernel.run(nowNs);
  };
  /** @returns what the agent gets of these events by the next interval */
  const pass = (...events: Partial<MarketEvent>[]): string[] => {
    const head = { market: 0, sequence: 0, eventNs: nowNs, receiveNs: nowNs };
    for (const event of events) tell({ kind: "marketData", event: { ...head, ...event } as MarketEvent });
    kernel.run((nowNs += INTERVAL_NS));
    return seen.splice(0);
  };
  return { desk, streams, tell, pass };
}

test("snapshots come at each interval, with the newest quote on top, and empty while the feed is lost", () => {
  const { desk, pass } = subscribed(SNAPSHOTS);
  expect(pass()).toEqual([]);
  expect(pass(BOOK, QUOTE)).toEqual(["5@99 5@98 | 5@101 5@102"]);
  expect(pass()).toEqual(["5@99 5@98 | 5@101 5@102"]);
  expect(pass({ ...QUOTE, bidTicks: 101, askTicks: 102, askLots: 1 })).toEqual(["5@101 5@99 | 1@102 5@103"]);
  const noQuote = { ...QUOTE, bidTicks: 0, bidLots: 0, askTicks: 0, askLots: 0 };
  expect(pass({ ...BOOK, bids: [], asks: [] }, noQuote)).toEqual([" | "]);
  expect(desk.feed.unsubscribe(1, desk.options.markets[0], SNAPSHOTS)).toBe(true);
  expect(pass(BOOK, QUOTE)).toEqual([]);
});

test("conflated levels begin with the book, and then name each changed level once", () => {
  const { pass } = subscribed({ depth: "levels", mode: "conflated", intervalNs: INTERVAL_NS });
  const whole = "5@99 5@98 5@97 | 5@101 5@102 5@103";
  const changes = [3, 0].map((lots) => ({
    kind: "bookDelta" as const,
    updates: [{ side: Side.buy, priceTicks: 98, lots }],
  }));
  expect(pass(BOOK, QUOTE)).toEqual([whole]);
  expect(pass(...changes)).toEqual(["buy 0@98"]);
  expect(pass()).toEqual([]);
  expect(pass(...changes, BOOK)).toEqual([whole]);
});

test.each<[FeedOptions, string]>([
  [{ depth: "orders" }, "X has no feed of orders"],
  [{ depth: "auctions" }, "X has no feed of auctions"],
  [{ depth: "trades", mode: "snapshots", intervalNs: INTERVAL_NS }, "no venue has the feed"],
])("a subscription to %j fails the agent", (options, reason) => {
  const { desk } = subscribed(options);
  expect(JSON.stringify([...desk.monitor.agentFailures.values()])).toContain(reason);
});

test("only an agent that reads the best prices has the exchange send each of them", () => {
  const feeds: FeedOptions[] = [{}, SNAPSHOTS, { depth: "trades" }, { depth: "levels" }];
  expect(feeds.map((options) => subscribed(options).streams.includes("top"))).toEqual([true, true, false, false]);
});

test("a book that the line doubts is not trusted, whatever quotes come", () => {
  const { desk, tell, pass } = subscribed(SNAPSHOTS);
  pass(BOOK, QUOTE);
  tell({ kind: "bookJudged", market: 0, trust: "doubted" });
  pass(QUOTE);
  expect(desk.feed.isTrusted(0)).toBe(false);
  tell({ kind: "bookJudged", market: 0, trust: "trusted" });
  expect(desk.feed.isTrusted(0)).toBe(true);
});

test.each(["exchange: databento", "exchange: uniswap-v2, wallet: local"])("%s has no book to follow", (venue) => {
  expect(subscribed({}, { venue }).desk.feed.followBook(0)).toBe(false);
});

test("an exchange's latest order limits count beside the scenario's", () => {
  const { desk, tell } = subscribed({});
  for (const messages of [100, 50]) tell({ kind: "orderLimits", limits: [{ messages, windowNs: 1e10 }] });
  expect(desk.path.execution.orderLimits(0).map(({ messages }) => messages)).toEqual([7, 50]);
});
