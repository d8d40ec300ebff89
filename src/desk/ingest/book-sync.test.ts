import { crc32 } from "node:zlib";
import { expect, test } from "vitest";

import { decimalGrid } from "../../core/decimal.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import { FEED_RULES } from "../../model/feed-rules.ts";
import { Side } from "../../model/side.ts";
import { EventLine } from "../../testing/desk/event-line.ts";
import type { WireNumbers } from "./book-checksum.ts";
import type { BookMessage } from "./book-sync.ts";
import { BookSync, CHANGES_WAITING_MAX, OLD_STARTS_IN_A_ROW_MAX, SEEN_IN_A_ROW_MAX } from "./book-sync.ts";
import { DEFAULT_INGEST_POLICY } from "./ingest-policy.ts";

/** Records each message's outcome: `12` applied, `=` duplicate, `!gap` lost, `?` snapshot requested. */
function follow(rules: FeedRules, options: { mayCross?: boolean; levelsMax?: number; wire?: WireNumbers } = {}) {
  const line = new EventLine();
  const notes: string[] = [];
  const book = new BookSync(
    { rules, policy: DEFAULT_INGEST_POLICY, levelsMax: options.levelsMax, wire: options.wire },
    {
      onApplied: ({ sequence }) => notes.push(String(sequence)),
      onDuplicate: () => notes.push("="),
      onLost: (reason) => notes.push(`!${reason}`),
      requestStart: () => notes.push("?"),
      mayCross: () => options.mayCross ?? false,
      after: (delayNs, run) => line.plan(delayNs, run),
      cancelTimer: (timer) => line.callOff(timer),
    },
  );
  book.begin();
  return { line, notes, book, take: (message: BookMessage) => book.take(message) };
}

const HEAD = { market: 0, eventNs: 0, receiveNs: 0, checksum: undefined };

function change(firstSequence: number, sequence: number, previousSequence = 0): BookMessage {
  const updates = [{ side: Side.buy, priceTicks: 100, lots: sequence }];
  return { ...HEAD, kind: "bookDelta", updates, firstSequence, sequence, previousSequence };
}

function whole(sequence: number, askTicks = 101): BookMessage {
  const [bids, asks] = [[{ priceTicks: 100, lots: 1 }], [{ priceTicks: askTicks, lots: 1 }]];
  return { ...HEAD, kind: "bookSnapshot", bids, asks, sequence, firstSequence: 1, previousSequence: -1 };
}

/** `10-12` a change, `9>12` one that names the one before, `@12` a whole book, `~` the time for reordering is over. */
test.each<[string, keyof typeof FEED_RULES, string, string]>([
  ["changes wait for the whole book", "binanceSpot", "10-12 13-15 16-18 @14 19-20", "? 14 15 18 20"],
  ["a whole book older than the first change is of no use", "binanceSpot", "10-12 @8 @11 13-14", "? 11 12 14"],
  ["futures: ids jump", "binanceFutures", "5>12 12>25 @15 25>90", "? 15 25 90"],
  ["a change is late", "binanceFutures", "@10 10>12 15>20 12>15 20>21", "? 10 12 15 20 21"],
  ["a change is lost", "binanceFutures", "@10 15>20 20>21 ~ 21>22 @20 22>23", "? 10 !gap ? 20 21 22 23"],
  ["Binance spot misses one", "binanceSpot", "@10 11-12 15-16 ~ 17-17 @16", "? 10 12 !gap ? 16 17"],
  ["Bybit misses one", "bybit", "@50 51-51 53-53 ~ @60 61-61", "50 51 !gap ? 60 61"],
  ["Deribit misses one", "deribit", "@50 50>60 70>80 ~ @90 90>91", "50 60 !gap ? 90 91"],
  ["a change comes twice", "binanceFutures", "@10 10>12 10>12 12>13", "? 10 12 = 13"],
  ["a late, unrequested book snapshot", "binanceFutures", "@10 10>12 @11 12>13", "? 10 12 = 13"],
  ["Bybit starts again at 1", "bybit", "@50 51-51 1-1 @1 2-2", "50 51 !numbers ? 1 2"],
  ["Bybit starts again at 1 while a change waits", "bybit", "@50 51-51 53-53 @1 2-2 ~ 3-3", "50 51 1 2 3"],
  ["Bybit starts again at 1 after a gap", "bybit", "@50 51-51 53-53 ~ @1 2-2 ~ 3-3", "50 51 !gap ? 1 2 3"],
  ["Bybit sends a new whole book by itself", "bybit", "@50 51-51 @1 2-2", "50 51 1 2"],
  ["OKX sends an empty update", "okx", "@50 50>50 50>60", "50 50 60"],
  ["OKX falls after maintenance", "okx", "@50 50>5 5>9", "50 5 9"],
  ["OKX misses one", "okx", "@50 50>60 70>80 ~ @90 90>91", "50 60 !gap ? 90 91"],
  ["a simulated venue: an empty update is in sequence", "simulated", "@9 10-9 10-12 13-13", "9 9 12 13"],
])("%s (%s): %s", (_, rules, script, expected) => {
  const { line, notes, take } = follow(FEED_RULES[rules]);
  for (const step of script.split(" ")) {
    const [, first, sign, last] = /^(\d*)([->@~])(\d*)$/.exec(step) ?? [];
    if (sign === "~") line.runUntil(line.nowNs + DEFAULT_INGEST_POLICY.reorderNs);
    else if (sign === "@") take(whole(Number(last)));
    else if (sign === ">") take(change(0, Number(last), Number(first)));
    else take(change(Number(first), Number(last)));
  }
  expect(notes.join(" ")).toBe(expected);
});

test("a book that does not come is asked for after 1, 2, 4, 8, 8 … times the first wait", () => {
  const { line, notes } = follow(FEED_RULES.simulated);
  line.runUntil(31 * DEFAULT_INGEST_POLICY.startWaitNs);
  expect(notes).toEqual(["?", "?", "?", "?", "?", "?"]);
});

test("more changes than may wait for one are a gap", () => {
  const { notes, take } = follow(FEED_RULES.bybit);
  take(whole(10));
  for (let i = 0; i < DEFAULT_INGEST_POLICY.reorderMax; i++) take(change(0, 12 + i));
  expect(notes).toEqual(["10"]);
  take(change(0, 12 + DEFAULT_INGEST_POLICY.reorderMax));
  expect(notes).toEqual(["10", "!gap", "?"]);
});

test("when the buffer of deltas awaiting a snapshot is full, its older half is dropped", () => {
  const { notes, take } = follow(FEED_RULES.simulated);
  for (let i = 1; i <= CHANGES_WAITING_MAX + 1; i++) take(change(100 + i, 100 + i));
  take(whole(100 + CHANGES_WAITING_MAX / 2));
  expect(notes).toHaveLength(2 + CHANGES_WAITING_MAX / 2);
});

test("a number that is far too high is found out: by changes, and by whole books", () => {
  const changes = follow(FEED_RULES.binanceSpot);
  changes.take(whole(1_000_000));
  for (let i = 1; i <= SEEN_IN_A_ROW_MAX; i++) changes.take(change(i, i));
  expect(changes.book.isWhole).toBe(true);
  changes.take(change(999, 999));
  expect(changes.notes.slice(-2)).toEqual(["!numbers", "?"]);
  const books = follow(FEED_RULES.binanceSpot);
  books.take(whole(1_000_000));
  books.book.lose("frames");
  for (let i = 1; i <= OLD_STARTS_IN_A_ROW_MAX; i++) books.take(whole(i));
  expect(books.book.isWhole).toBe(false);
  books.take(whole(9));
  expect([books.book.isWhole, books.book.sequence]).toEqual([true, 9]);
});

test("a crossed book is none, but in an auction", () => {
  const trading = follow(FEED_RULES.bybit);
  trading.take(whole(10, 99));
  expect(trading.notes).toEqual(["!crossed"]);
  const locked = follow(FEED_RULES.bybit);
  locked.take(whole(10, 100));
  expect(locked.notes).toEqual(["10"]);
  const auction = follow(FEED_RULES.bybit, { mayCross: true });
  auction.take(whole(10, 99));
  expect(auction.notes).toEqual(["10"]);
});

test("OKX sends 0 where it has no checksum; any other one that is wrong ends the book", () => {
  const wire = { tick: decimalGrid("1"), lot: decimalGrid("1"), priceDecimals: 0, qtyDecimals: 0, crc32 };
  const { notes, take } = follow(FEED_RULES.okx, { wire });
  take({ ...whole(10), checksum: 0 });
  take({ ...change(0, 11, 10), checksum: 1 });
  expect(notes).toEqual(["10", "!badChecksum", "?"]);
});

test("levels beyond a feed's depth are dropped, since they get no updates", () => {
  const { book, take } = follow(FEED_RULES.bybit, { levelsMax: 2 });
  take(whole(10));
  const updates = [98, 99, 97].map((priceTicks) => ({ side: Side.buy, priceTicks, lots: 1 }));
  take({ ...HEAD, kind: "bookDelta", updates, firstSequence: 0, previousSequence: 0, sequence: 11 });
  expect([0, 1, 2].map((place) => book.levels.ticksAt(Side.buy, place))).toEqual([100, 99, 0]);
});
