import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { FeedMode, LevelChangedWord, SequenceWord, SnapshotWord } from "../../model/market-data.ts";
import { RecordKind } from "../../model/record.ts";
import { FeedReader } from "./feed-reader.ts";

/** The start of a book with one level in the snapshot and five behind it, then a change. */
function records(): Int32Array[] {
  const record = (kind: number, first: number, last: number, fill: (words: Int32Array) => void): Int32Array => {
    const words = new Int32Array(32);
    const doubles = new Float64Array(words.buffer);
    words[0] = kind;
    doubles[SequenceWord.firstSequence >> 1] = first;
    doubles[SequenceWord.lastSequence >> 1] = last;
    fill(words);
    return words;
  };
  const level = (first: number, last: number, priceTicks: number, following: number): Int32Array =>
    record(RecordKind.levelChanged, first, last, (words) => {
      words[LevelChangedWord.priceTicks] = priceTicks;
      words[LevelChangedWord.following] = following;
      new Float64Array(words.buffer)[LevelChangedWord.lots >> 1] = 7;
    });
  return [
    record(RecordKind.bookSnapshot, 1, 10, (words) => {
      words[SnapshotWord.bids] = 1;
      words[SnapshotWord.following] = 5;
      words[16] = 100;
      new Float64Array(words.buffer)[9] = 7;
    }),
    ...[4, 3, 2, 1, 0].map((following) => level(11, 10, 95 + following, following)),
    level(11, 11, 99, 0),
  ];
}

function read(feed: FeedReader, sent: readonly Int32Array[]): string[] {
  return sent.flatMap((words) => {
    const message = feed.read(0, words, new Float64Array(words.buffer), 0, 5);
    if (message === undefined) return [];
    const levels = message.kind === "bookSnapshot" ? message.bids : message.kind === "bookDelta" ? message.updates : [];
    return [`${message.kind} ${message.sequence}: ${levels.map(({ priceTicks }) => priceTicks).join(" ")}`];
  });
}

test("a book is whole when all messages that belong to its start have come", () => {
  const whole = ["bookSnapshot 10: 100 99 98 97 96 95", "bookDelta 11: 99"];
  expect(read(new FeedReader(), records())).toEqual(whole);
  expect(
    read(
      new FeedReader(),
      records().flatMap((words) => [words, words]),
    )[0],
  ).toBe(whole[0]);
});

test("where one is missing there is none, and the next start is taken as if nothing had been", () => {
  const random = RandomStream.named(1, "test", "loss");
  const feed = new FeedReader();
  for (let round = 0; round < 20; round++) {
    const all = records();
    const lost = random.integer(1, 5);
    const torn = all.filter((_, place) => place !== lost && place < 6);
    expect(read(feed, torn).filter((text) => text.startsWith("bookSnapshot"))).toEqual([]);
  }
  expect(read(feed, records())[0]).toMatch(/^bookSnapshot/);
});

test("feeds of snapshots and conflated ones are other people's", () => {
  const [snapshot, , , , , , change] = records();
  snapshot[SnapshotWord.mode] = FeedMode.snapshots;
  change[LevelChangedWord.mode] = FeedMode.conflated;
  expect(read(new FeedReader(), [snapshot, change])).toEqual([]);
});
