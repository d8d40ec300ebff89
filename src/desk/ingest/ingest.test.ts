import { expect, test } from "vitest";

import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { FEED_RULES } from "../../model/feed-rules.ts";
import { Side } from "../../model/side.ts";
import { FeedRig } from "../../testing/desk/feed-rig.ts";
import type { MarketEvent } from "../model/market-event.ts";
import type { FeedMessage, FeedStream } from "./feed-message.ts";
import type { IngestEntry } from "../model/entries/ingest-entry.ts";

/** A desk that listens to one or two providers, half a second after its start. */
function listen(streams: readonly FeedStream[], providers = 1) {
  const rig = new FeedRig({ rules: FEED_RULES.binanceFutures, seed: 1, providers, streams });
  const told: MarketEvent[] = [];
  rig.onEvent = (event) => told.push({ ...event });
  rig.start();
  rig.line.runUntil(NS_PER_SECOND / 2);
  const kinds = (): string => told.map(({ kind }) => kind).join(" ");
  return { rig, told, kinds, take: (message: FeedMessage, provider = 0) => rig.ingest.onMessage(provider, message) };
}

const head = (sequence: number) => ({
  market: 0,
  eventNs: sequence,
  receiveNs: NS_PER_SECOND / 2,
  sequence,
  firstSequence: 0,
  previousSequence: 0,
  checksum: undefined,
});
const quote = (sequence: number, bidTicks: number, askTicks: number): FeedMessage => ({
  ...head(sequence),
  kind: "quote",
  bidTicks,
  askTicks,
  bidLots: 1,
  askLots: 1,
});

test("when a provider fails, the other one's book is there at once, and later the first one is gone back to", () => {
  const { rig, told } = listen(["levels"], 2);
  const { line, venue, alarms, isReachable, reference } = rig;
  const trade = (untilNs: number): void => {
    while (line.nowNs < untilNs) {
      rig.publish(venue.change(line.nowNs));
      line.runUntil(line.nowNs + 100 * NS_PER_MILLISECOND);
    }
  };
  trade(5 * NS_PER_SECOND);
  told.length = 0;
  isReachable[0] = false;
  rig.cut(0);
  expect(told.map(({ kind }) => kind)).toEqual(["bookSnapshot"]);
  expect(reference.isDegraded).toBe(false);
  trade(10 * NS_PER_SECOND);
  expect(told.length).toBeGreaterThan(40);
  isReachable[0] = true;
  trade(2 * NS_PER_MINUTE);
  expect(alarms.filter(({ kind }) => kind === "failedOver")).toEqual([
    { kind: "failedOver", from: 0, to: 1, isBack: false },
    { kind: "failedOver", from: 1, to: 0, isBack: true },
  ]);
  expect(rig.ingest.reports().map(({ isActive }) => isActive)).toEqual([true, false]);
});

test("a provider that gets worse is left before it fails", () => {
  const { rig } = listen(["levels"], 2);
  const { line, venue, alarms } = rig;
  for (let i = 0; i < 400; i++) {
    const message = venue.change(line.nowNs);
    rig.publish(message);
    // The first provider also sends many invalid messages.
    if (i > 200) rig.ingest.onMessage(0, { ...message, market: 7 });
    line.runUntil(line.nowNs + 50 * NS_PER_MILLISECOND);
  }
  expect(alarms.map(({ kind }) => kind)).toEqual(["providerDegraded", "failedOver"]);
  expect(rig.ingest.reports()[0].availability).toBeGreaterThan(0.99);
  const waitFor = (kind: string, times: number): number => {
    while (alarms.filter((alarm) => alarm.kind === kind).length < times) {
      rig.publish(venue.change(line.nowNs));
      line.runUntil(line.nowNs + NS_PER_SECOND);
    }
    return line.nowNs;
  };
  // It has to do well for a minute before it is gone back to.
  const recoveredNs = waitFor("providerRecovered", 1);
  expect(waitFor("failedOver", 2) - recoveredNs).toBeGreaterThan(NS_PER_MINUTE - 2 * NS_PER_SECOND);
});

test("a provider that hangs is left as soon as another one shows that there is news", () => {
  const { rig, take } = listen(["levels"], 2);
  const { line, venue, alarms } = rig;
  for (let i = 0; i < 32; i++) {
    take({ ...venue.change(line.nowNs), receiveNs: line.nowNs }, 1);
    line.runUntil(line.nowNs + NS_PER_SECOND / 4);
  }
  expect(alarms).toEqual([
    { kind: "providerDegraded", provider: 0, reason: "silent while another one talks" },
    { kind: "failedOver", from: 0, to: 1, isBack: false },
  ]);
  expect(rig.reference.isDegraded).toBe(false);
});

test("the latest state update wins, and crossed prices are refused while the market trades", () => {
  const { rig, take, kinds } = listen(["quotes", "status"]);
  // Locked, not crossed.
  expect(take(quote(3, 101, 101))).toBe("taken");
  expect(take(quote(5, 100, 101))).toBe("taken");
  expect(take(quote(4, 90, 91))).toBe("old");
  expect(take(quote(5, 100, 101))).toBe("old");
  expect(take(quote(6, 102, 101))).toBe("refused");
  expect(rig.reference).toMatchObject({ bidTicks: 100, askTicks: 101, isHalted: false });
  // An empty side cannot cross.
  expect(take({ ...quote(6, 102, 0), askLots: 0 } as FeedMessage)).toBe("taken");
  expect(take({ ...head(7), kind: "status", status: "auction" })).toBe("taken");
  expect(take(quote(8, 102, 101))).toBe("taken");
  expect(take({ ...head(9), kind: "status", status: "halted" })).toBe("taken");
  expect(rig.reference).toMatchObject({ bidTicks: 102, isHalted: true });
  expect(kinds()).toBe("quote quote quote status quote status");
});

test("messages without sequence numbers are identified by time, and two of one instant are both new", () => {
  const { take } = listen(["marks"]);
  const mark = (eventNs: number): FeedMessage => ({ ...head(0), eventNs, kind: "markPrice", markTicks: 100 });
  expect([mark(5), mark(5), mark(4), mark(6)].map((message) => take(message))).toEqual([
    "taken",
    "taken",
    "old",
    "taken",
  ]);
});

test("a crossed quote that was refused is taken once the market is known to be in an auction", () => {
  const { rig, take } = listen(["quotes", "status"]);
  expect(take(quote(6, 102, 101))).toBe("refused");
  expect(take({ ...head(5), kind: "status", status: "auction" })).toBe("taken");
  expect(rig.ingest.replay(1)).toBe("taken");
  expect(rig.reference).toMatchObject({ bidTicks: 102, askTicks: 101 });
});

test("a restarted venue is accepted although its sequence numbers and clock were reset", () => {
  const { rig, take } = listen(["quotes"]);
  expect(take({ ...quote(1_000_000, 100, 101), eventNs: 1e12 })).toBe("taken");
  rig.cut(0);
  rig.line.runUntil(2 * NS_PER_SECOND);
  const receiveNs = rig.line.nowNs;
  expect(take({ ...quote(1, 200, 201), eventNs: 5, receiveNs })).toBe("taken");
  expect(rig.reference).toMatchObject({ bidTicks: 200, updatedNs: receiveNs, isDegraded: false });
});

test("a halted market's status is polled even while other data arrives", () => {
  const { rig, take } = listen(["status", "ticker"]);
  const { line, subscribed } = rig;
  const refreshes = (status: "trading" | "halted"): number => {
    take({ ...head(0), eventNs: line.nowNs, receiveNs: line.nowNs, kind: "status", status });
    subscribed.length = 0;
    for (const endNs = line.nowNs + NS_PER_MINUTE; line.nowNs < endNs; line.runUntil(line.nowNs + NS_PER_SECOND))
      take({
        ...head(0),
        eventNs: line.nowNs,
        receiveNs: line.nowNs,
        kind: "ticker",
        lastTicks: 100,
        volumeLots: 1,
        vwapTicks: 100,
      });
    return subscribed.length;
  };
  expect(refreshes("trading")).toBe(0);
  expect(refreshes("halted")).toBeGreaterThan(4);
});

test("a bar is delivered once, and so is a shorter bar that overlaps it", () => {
  const { take, kinds } = listen(["bars"]);
  const prices = { openTicks: 1, highTicks: 1, lowTicks: 1, closeTicks: 1, volumeLots: 0 };
  const bar = (openNs: number, closeNs: number): FeedMessage => ({
    ...head(0),
    kind: "bar",
    openNs,
    closeNs,
    ...prices,
  });
  expect([bar(0, 60), bar(0, 60), bar(50, 60), bar(60, 120)].map((message) => take(message))).toEqual([
    "taken",
    "old",
    "taken",
    "taken",
  ]);
  expect(kinds()).toBe("bar bar bar");
});

test("a refused message can be retried: a missing trade is delivered late, and once", () => {
  const { rig, take, told } = listen(["trades"]);
  const trade = (number: number): FeedMessage => rig.venue.trade(rig.line.nowNs, number);
  take(trade(1));
  take({ ...trade(2), priceTicks: 0.5 } as FeedMessage);
  rig.ingest.onUnreadable(0, "trade 3");
  take(trade(4));
  rig.line.runUntil(rig.line.nowNs + NS_PER_MILLISECOND * 51);
  // The venue gives no trade a second time here.
  expect(told.map(({ sequence }) => sequence)).toEqual([1, 4]);
  expect(rig.ingest.quarantine.list().map(({ reason }) => reason)).toEqual(["badPrice", "unreadable"]);
  expect(rig.ingest.replay(1)).toBe("refused");
  expect(rig.ingest.replay(2)).toBe("refused");
  expect(rig.ingest.replay(4, (text) => trade(Number(text.split(" ")[1])))).toBe("taken");
  expect(rig.ingest.replay(4)).toBeUndefined();
  expect(told.map(({ sequence }) => sequence)).toEqual([1, 4, 3]);
});

test("the risk stage learns what taking costs as soon as there is a whole book, and only then", () => {
  const { rig } = listen([]);
  const { ingest, line, venue, reference } = rig;
  expect(reference.takingCostMillionths).toBeUndefined();
  ingest.subscribe(0, "levels");
  expect(reference.takingCostMillionths?.(Side.buy, 1)).toBe(Infinity);
  for (let i = 0; i < 50; i++) venue.change(line.nowNs);
  line.runUntil(line.nowNs + NS_PER_SECOND);
  expect(reference.takingCostMillionths?.(Side.buy, 1)).toBeGreaterThan(0);
  expect(reference.takingCostMillionths?.(Side.buy, 1)).toBeLessThan(20_000);
  rig.cut(0);
  expect(reference.takingCostMillionths?.(Side.buy, 1)).toBe(Infinity);
});

test("a venue that counts all messages shows by any of them that a book may have missed one", () => {
  const rig = new FeedRig({ rules: FEED_RULES.coinbase, seed: 1, streams: ["levels"] });
  rig.start();
  rig.line.runUntil(NS_PER_SECOND / 2);
  const { ingest, alarms } = rig;
  expect(ingest.bookOf(0)?.isWhole).toBe(true);
  expect([ingest.onFrame(0, 2), ingest.onFrame(0, 2), ingest.onFrame(0, 3)]).toEqual([true, false, true]);
  expect(ingest.bookOf(0)?.isWhole).toBe(true);
  expect(ingest.onFrame(0, 5)).toBe(true);
  expect(ingest.bookOf(0)?.isWhole).toBe(false);
  expect(alarms).toEqual([{ kind: "bookLost", provider: 0, market: 0, reason: "frames" }]);
});

test("the next epoch treats queued trades as missing, and delivered trades as seen", () => {
  const { rig, take, told } = listen(["trades"]);
  const written: IngestEntry[] = [];
  rig.onWrite = (entry) => written.push(entry);
  take(rig.venue.trade(0, 1));
  rig.isBehind = true;
  for (const number of [2, 3, 4]) take(rig.venue.trade(0, number));
  rig.ingest.checkpoint();
  expect(told).toHaveLength(1);
  expect(written).toMatchObject([{ sequence: 4, missing: [{ first: 2, last: 4 }] }]);
  rig.ingest.checkpoint();
  expect(written).toHaveLength(1);
  rig.line.runUntil(rig.line.nowNs + 1);
  rig.ingest.checkpoint();
  expect(told).toHaveLength(4);
  expect(written.at(-1)).toMatchObject({ sequence: 4, missing: [] });
});

test("events that were queued when the timers were lost are delivered at the next start", () => {
  const { rig, take, told } = listen(["trades"]);
  rig.isBehind = true;
  for (const number of [1, 2]) take(rig.venue.trade(0, number));
  rig.line.clear();
  rig.ingest.start();
  expect(told.map(({ sequence }) => sequence)).toEqual([1, 2]);
  take(rig.venue.trade(0, 3));
  rig.line.runUntil(rig.line.nowNs + 1);
  expect(told).toHaveLength(3);
});

test("a standby that follows remembers the same", () => {
  const [leader, standby] = [listen(["trades"]), listen(["trades"])];
  leader.rig.onWrite = (entry) => standby.rig.ingest.follow(entry);
  for (const number of [1, 2, 5, 6]) leader.take(leader.rig.venue.trade(0, number));
  leader.rig.line.runUntil(3 * NS_PER_SECOND);
  expect(leader.rig.ingest.remembered()).toMatchObject([{ kind: "marketIngested", sequence: 6 }]);
  expect(standby.rig.ingest.remembered()).toEqual(leader.rig.ingest.remembered());
});

test("a price's age is its delay above the minimum, regardless of clock offset", () => {
  const { rig, take } = listen(["quotes"]);
  const receiveNs = rig.line.nowNs;
  // The venue's clock is an hour ahead.
  const aheadNs = 60 * NS_PER_MINUTE;
  take({ ...quote(1, 100, 101), receiveNs, eventNs: receiveNs + aheadNs });
  expect(rig.reference.updatedNs).toBe(receiveNs);
  take({ ...quote(2, 100, 102), receiveNs, eventNs: receiveNs + aheadNs - 2 * NS_PER_SECOND });
  expect(rig.reference.updatedNs).toBe(receiveNs - 2 * NS_PER_SECOND);
});

test("a failover requests all state again and repeats no liquidation", () => {
  const { rig, take } = listen(["liquidations", "quotes"], 2);
  const { line, alarms, isReachable, subscribed } = rig;
  const liquidation = (eventNs: number): FeedMessage => {
    return { ...head(0), eventNs, kind: "liquidation", side: Side.buy, priceTicks: 100, qtyLots: 1 };
  };
  expect([take(liquidation(5)), take(liquidation(5), 1)]).toEqual(["taken", "old"]);
  subscribed.length = 0;
  isReachable[0] = false;
  rig.cut(0);
  expect(subscribed).toEqual(["1 quotes"]);
  expect([take(liquidation(1e6), 1), take(liquidation(6e6), 1)]).toEqual(["old", "taken"]);
  isReachable[0] = true;
  line.runUntil(line.nowNs + NS_PER_MINUTE / 2);
  expect(alarms.filter(({ kind }) => kind === "providerUp")).toEqual([{ kind: "providerUp", provider: 0 }]);
});

test("a connection that is given up as silent was not up during its silence", () => {
  const { rig, take } = listen(["trades"]);
  rig.line.runUntil(20 * NS_PER_SECOND);
  take({ ...quote(1, 100, 101), receiveNs: rig.line.nowNs });
  rig.isReachable[0] = false;
  rig.line.runUntil(100 * NS_PER_SECOND);
  expect(rig.ingest.reports()[0].availability).toBeCloseTo(0.2, 1);
});
