import { expect, test } from "vitest";

import { RowFlag } from "../../store/columnar/recording-chunk.ts";
import { RecordedMarket } from "../../testing/recorded-market.ts";

const MS = 1_000_000;
type Row = readonly [text: string, venue?: { readonly ms?: number; readonly id?: number }];

/** Plays rows, received a millisecond apart, after an agent has joined 10 recorded lots at 99 with 2. */
function played(rows: readonly Row[]): RecordedMarket {
  const start = ["clear &", "snapshotLevel bid 99 10 &", "snapshotLevel ask 103 10"];
  const market = new RecordedMarket({ recorded: [...start, ...rows.map(([text], i) => `@${(10 + i) * MS} ${text}`)] });
  const { eventTime, sequence, flags } = market.rows.columns;
  for (const [i, [, { ms, id = 0 } = {}]] of rows.entries()) {
    sequence[start.length + i] = id;
    if (ms === undefined) flags[start.length + i] |= RowFlag.eventTimeUnknown;
    else eventTime[start.length + i] = ms * MS;
  }
  market.emit(0);
  market.agent("buy 99 2");
  market.emit(Infinity);
  return market;
}

function quote(bid: string, ask: string): Row[] {
  return [
    [`quoteBid bid ${bid} &`, { id: 5 }],
    [`quoteAsk ask ${ask}`, { id: 5 }],
  ];
}

test.each<[string, Row[]]>([
  ["a later diff", [["level bid 99 3", { ms: 9 }]]],
  ["a diff of the same millisecond", [["level bid 99 3", { ms: 8 }]]],
  ["a quote without a time", quote("99 3", "103 10")],
])("a trade moves the queue once, whether it is received before or after %s", (_, update) => {
  const trade: Row = ["trade sell 99 7", { ms: 8 }];
  for (const rows of [
    [trade, ...update],
    [...update, trade],
  ]) {
    const { queues, book } = played(rows);
    expect([queues, book.tradeCount]).toEqual([["bid 99: R3 A2", "ask 103: R10"], 1]);
  }
});

test("a trade that happened after a cancellation reaches the agent", () => {
  expect(
    played([
      ["level bid 99 3", { ms: 8 }],
      ["trade sell 99 4", { ms: 9 }],
    ]).agentsLots,
  ).toBe(1);
});

test("a quote sets the best levels, and an older diff changes only those behind them", () => {
  const older = ["level ask 102 4 &", "level bid 100 0 &", "level ask 105 6"].map((text): Row => [text, { id: 4 }]);
  expect(played([...quote("100 1", "104 2"), ...older]).queues).toEqual([
    "bid 100: R1",
    "bid 99: R10 A2",
    "ask 104: R2",
    "ask 105: R6",
  ]);
});

test("a quote older than the book is not played", () => {
  expect(played([["level ask 103 9", { id: 6 }], ...quote("100 1", "104 2")]).queues).toEqual([
    "bid 99: R10 A2",
    "ask 103: R9",
  ]);
});

test("a gap takes the recorded orders out of the book", () => {
  expect(played([["gap unsynchronised"], ...quote("100 1", "104 2")]).queues).toEqual(["bid 99: A2"]);
});

test("an absurdly large trade stops once the book is empty", () => {
  expect(played([["trade sell 99 1e12"]]).flow.counts.takes).toBe(2);
});
