import { expect, test } from "vitest";

import type { MarketEvent } from "../../desk/model/market-event.ts";
import { LevelChangedWord, PublicTradeWord, SNAPSHOT_LEVELS_MAX } from "../../model/market-data.ts";
import { Side } from "../../model/side.ts";
import { MirroredBook } from "../../testing/mirrored-book.ts";
import { LiveFlow } from "../../venues/paper/live-flow.ts";
import { lostFeedRecord, marketRecords } from "./market-records.ts";

const INSTRUMENT = 3;
const head = { market: 0, sequence: 0, eventNs: 0, receiveNs: 0 };

/** A book built from records. */
class Follower extends MirroredBook {
  readonly flow = new LiveFlow({ instrument: 0, ...MirroredBook.accounts });

  receive(event: MarketEvent): void {
    for (const words of marketRecords(INSTRUMENT, event)) this.take(words);
  }

  take(words: Int32Array): void {
    expect(words[LevelChangedWord.instrument]).toBe(INSTRUMENT);
    this.flow.follow({ words, doubles: new Float64Array(words.buffer), at: 0 }, this.book, this.execute);
  }
}

test("a book follows a snapshot, changes of levels, and trades", () => {
  const follower = new Follower();
  const bids = [
    { priceTicks: 99, lots: 10 },
    { priceTicks: 98, lots: 5 },
  ];
  follower.receive({ ...head, kind: "bookSnapshot", bids, asks: [{ priceTicks: 101, lots: 7 }] });
  expect(follower.queues).toEqual(["bid 99: R10", "bid 98: R5", "ask 101: R7"]);
  const updates = [
    { side: Side.buy, priceTicks: 98, lots: 0 },
    { side: Side.sell, priceTicks: 101, lots: 6 },
  ];
  const delta = { ...head, kind: "bookDelta", updates } as const;
  follower.receive(delta);
  // A book is looked at when all changes of a message are in it.
  expect(marketRecords(INSTRUMENT, delta).map((words) => words[LevelChangedWord.following])).toEqual([1, 0]);
  const trade = { ...head, kind: "trade", tradeId: "1", priceTicks: 99, qtyLots: 4, aggressor: Side.sell } as const;
  follower.receive(trade);
  expect(marketRecords(INSTRUMENT, trade)[0][PublicTradeWord.side]).toBe(Side.sell);
  expect(follower.queues).toEqual(["bid 99: R6", "ask 101: R6"]);
  follower.take(lostFeedRecord(INSTRUMENT));
  follower.receive({ ...head, kind: "bookDelta", updates: [{ side: Side.buy, priceTicks: 99, lots: 1 }] });
  expect(follower.queues).toEqual([]);
});

test("a snapshot that is deeper than a message comes whole", () => {
  const follower = new Follower();
  const levels = SNAPSHOT_LEVELS_MAX + 3;
  const from = (priceTicks: number, step: number) =>
    Array.from({ length: levels }, (_, level) => ({ priceTicks: priceTicks + step * level, lots: 1 + level }));
  follower.receive({ ...head, kind: "bookSnapshot", bids: from(1_000, -1), asks: from(1_001, 1) });
  expect(follower.queues).toHaveLength(2 * levels);
  expect(follower.recordedLots(Side.buy, 1_001 - levels)).toBe(levels);
  expect(follower.recordedLots(Side.sell, 1_000 + levels)).toBe(levels);
});
