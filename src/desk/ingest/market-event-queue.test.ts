import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { Side } from "../../model/side.ts";
import { textOfBook } from "../../testing/desk/feed-venue.ts";
import { extent } from "../../testing/extent.ts";
import type { MarketEvent } from "../model/market-event.ts";
import { copyMessage } from "./copy-message.ts";
import { EVENTS_PER_TURN, EVENTS_WAITING_MAX, MarketEventQueue } from "./market-event-queue.ts";
import { LevelBook } from "./level-book.ts";

/** In each made-up history. */
const EVENTS = 600;

const head = (sequence: number, market = 0) => ({ market, sequence, eventNs: 0, receiveNs: 0 });
const trade = (number: number): MarketEvent => ({
  kind: "trade",
  ...head(number),
  tradeId: String(number),
  priceTicks: 1,
  qtyLots: 1,
  aggressor: undefined,
});

/** A subscriber whose backlog flag the test sets, and which drains the queue when `next` is called. */
function queueWithFollower() {
  const told: MarketEvent[] = [];
  const turns: (() => void)[] = [];
  const host = {
    isBehind: false,
    deliver: (event: MarketEvent) => void told.push(copyMessage(event)),
    soon: (run: () => void) => void turns.push(run),
  };
  return { queue: new MarketEventQueue(host), told, host, turns, next: (): void => turns.shift()?.() };
}

test("events go straight through, up to so many of one message", () => {
  const { queue, told, next, turns } = queueWithFollower();
  for (let i = 1; i <= EVENTS_PER_TURN + 2; i++) queue.push(trade(i));
  expect([told.length, queue.length, turns.length]).toEqual([EVENTS_PER_TURN, 2, 1]);
  next();
  expect([queue.length, turns.length]).toEqual([0, 0]);
  expect(told.map(({ sequence }) => sequence)).toEqual(Array.from({ length: EVENTS_PER_TURN + 2 }, (_, i) => i + 1));
});

test("a slow subscriber receives the latest quote and every trade, in a scheduled turn", () => {
  const { queue, told, host, next } = queueWithFollower();
  const quote = (sequence: number): MarketEvent => {
    const prices = { bidTicks: 1, askTicks: 2, bidLots: 1, askLots: 1 };
    return { kind: "quote", ...head(sequence), ...prices };
  };
  host.isBehind = true;
  for (const event of [quote(1), trade(2), quote(3), trade(4), quote(5)]) queue.push(event);
  host.isBehind = false;
  // A new event must queue behind the older ones.
  queue.push(quote(6));
  expect([told.length, queue.conflated]).toEqual([0, 3]);
  next();
  expect(told.map(({ kind, sequence }) => `${kind} ${sequence}`)).toEqual(["quote 6", "trade 2", "trade 4"]);
  queue.push(quote(7));
  expect(told).toHaveLength(4);
});

test("a turn whose work is already done delivers nothing early", () => {
  const { queue, told, host, next } = queueWithFollower();
  host.isBehind = true;
  queue.push(trade(1));
  queue.flush();
  queue.push(trade(2));
  next();
  expect(told).toHaveLength(1);
  next();
  expect(told).toHaveLength(2);
});

test("trades are never dropped: where no more can wait, the oldest is passed on first", () => {
  const { queue, told } = queueWithFollower();
  const all = EVENTS_PER_TURN + EVENTS_WAITING_MAX + 3;
  for (let i = 1; i <= all; i++) queue.push(trade(i));
  expect([told.length, queue.length]).toEqual([EVENTS_PER_TURN + 3, EVENTS_WAITING_MAX]);
  queue.flush();
  expect(told.map(({ sequence }) => sequence)).toEqual(Array.from({ length: all }, (_, i) => i + 1));
  expect(queue.conflated).toBe(0);
});

test("a subscriber ends with the same books and quotes, and has every trade in order", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = RandomStream.named(seed, "test", "queue");
      const { queue, told, host, next } = queueWithFollower();
      const all: MarketEvent[] = [];
      host.isBehind = true;
      for (let i = 1; i <= EVENTS; i++) {
        const event = randomEvent(random, i);
        all.push(event);
        queue.push(event);
        if (random.chance(0.01)) next();
        if (random.chance(0.01)) host.isBehind = random.chance(0.5);
      }
      queue.flush();
      expect(told.length + queue.conflated).toBe(all.length);
      expect(told.length).toBeLessThan(all.length);
      expect(told.filter(({ kind }) => kind === "trade")).toEqual(all.filter(({ kind }) => kind === "trade"));
      for (const market of [0, 1]) {
        const of = (events: readonly MarketEvent[]) => events.filter((event) => event.market === market);
        expect(textOfBook(bookAfter(of(told)))).toBe(textOfBook(bookAfter(of(all))));
        expect(ordersAfter(of(told))).toEqual(ordersAfter(of(all)));
        const lastQuote = (events: readonly MarketEvent[]) => of(events).findLast(({ kind }) => kind === "quote");
        expect(lastQuote(told)).toEqual(lastQuote(all));
      }
    }),
    { numRuns: extent({ quick: 3, suite: 30 }) },
  );
});

function randomEvent(random: RandomStream, sequence: number): MarketEvent {
  const market = random.integer(0, 1);
  const level = () => ({ priceTicks: random.integer(1, 20), lots: random.integer(1, 9) });
  const some = <Item>(make: () => Item): Item[] => Array.from({ length: random.integer(1, 4) }, make);
  const update = () => ({
    side: random.chance(0.5) ? Side.buy : Side.sell,
    priceTicks: random.integer(1, 20),
    lots: random.integer(0, 5),
  });
  const order = () => ({ ...update(), venueOrderId: String(random.integer(1, 30)) });
  const draw = random.uniform();
  if (draw < 0.2) return trade(sequence);
  if (draw < 0.22) return { kind: "bookSnapshot", ...head(sequence, market), bids: some(level), asks: some(level) };
  if (draw < 0.6) return { kind: "bookDelta", ...head(sequence, market), updates: some(update) };
  if (draw < 0.8)
    return { kind: "orderDelta", ...head(sequence, market), isWhole: random.chance(0.05), updates: some(order) };
  return { kind: "quote", ...head(sequence, market), bidTicks: 1, askTicks: 2, bidLots: sequence, askLots: 1 };
}

function bookAfter(events: readonly MarketEvent[]): LevelBook {
  const book = new LevelBook();
  for (const event of events) {
    if (event.kind === "bookSnapshot") {
      book.clear();
      for (const { priceTicks, lots } of event.bids) book.set(Side.buy, priceTicks, lots);
      for (const { priceTicks, lots } of event.asks) book.set(Side.sell, priceTicks, lots);
    }
    if (event.kind === "bookDelta")
      for (const { side, priceTicks, lots } of event.updates) book.set(side, priceTicks, lots);
  }
  return book;
}

function ordersAfter(events: readonly MarketEvent[]): string[] {
  const orders = new Map<string, string>();
  for (const event of events) {
    if (event.kind !== "orderDelta") continue;
    if (event.isWhole) orders.clear();
    for (const { venueOrderId, side, priceTicks, lots } of event.updates) {
      if (lots === 0) orders.delete(venueOrderId);
      else orders.set(venueOrderId, `${side} ${lots}@${priceTicks}`);
    }
  }
  return [...orders].map((entry) => entry.join(" ")).sort();
}
