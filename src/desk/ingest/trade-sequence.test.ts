import { expect, test } from "vitest";

import type { SequenceRule } from "../../model/feed-rules.ts";
import { EventLine } from "../../testing/desk/event-line.ts";
import type { SequenceRange } from "../model/entries/ingest-entry.ts";
import { DEFAULT_INGEST_POLICY } from "./ingest-policy.ts";
import type { TradeMessage } from "./trade-sequence.ts";
import { ASKS_MAX, MISSING_RANGES_MAX, RENUMBERED_IN_A_ROW, TRADE_IDS_MAX, TradeSequence } from "./trade-sequence.ts";

const { reorderMax, reorderNs } = DEFAULT_INGEST_POLICY;

function follow(rule: SequenceRule = { goesOn: "one" }) {
  const line = new EventLine();
  const told: string[] = [];
  const missed: SequenceRange[] = [];
  const asked: SequenceRange[] = [];
  const trades = new TradeSequence(rule, DEFAULT_INGEST_POLICY, {
    onTrade: ({ tradeId }) => told.push(tradeId),
    onDuplicate: () => told.push("again"),
    onMissed: (range) => missed.push(range),
    request: (range) => asked.push(range),
    after: (delayNs, run) => line.plan(delayNs, run),
    cancelTimer: (timer) => line.callOff(timer),
  });
  const take = (...numbers: number[]): void => numbers.forEach((number) => trades.take(tradeOf(number)));
  return { line, told, missed, asked, trades, take };
}

function tradeOf(sequence: number, eventNs = 0): TradeMessage {
  const numbers = { sequence, firstSequence: sequence, previousSequence: sequence - 1, checksum: undefined };
  const terms = { tradeId: String(sequence), priceTicks: 1, qtyLots: 1, aggressor: undefined };
  return { kind: "trade", market: 0, eventNs, receiveNs: eventNs, ...numbers, ...terms };
}

test.each([
  ["in order", [5, 6, 7], "5 6 7"],
  ["the first trade sets the starting number", [7, 8], "7 8"],
  ["twice", [5, 6, 6, 5, 7], "5 6 again again 7"],
  ["late within the window", [5, 7, 8, 6, 9], "5 6 7 8 9"],
  ["late and twice", [5, 7, 7, 6], "5 again 6 7"],
])("trades come %s", (_, numbers, expected) => {
  const { told, take } = follow();
  take(...numbers);
  expect(told.join(" ")).toBe(expected);
});

test("an overdue trade is reported, requested, and delivered once when it arrives", () => {
  const { line, told, missed, asked, take } = follow();
  take(5, 9);
  line.runUntil(reorderNs - 1);
  expect(told).toEqual(["5"]);
  line.runUntil(reorderNs);
  expect(told).toEqual(["5", "9"]);
  expect([missed, asked]).toEqual([[{ first: 6, last: 8 }], [{ first: 6, last: 8 }]]);
  take(7, 7, 6, 8, 8, 10);
  expect(told.join(" ")).toBe("5 9 7 again 6 8 again 10");
});

test("the number of trades held behind a gap is bounded", () => {
  const { told, take } = follow();
  take(1, ...Array.from({ length: reorderMax }, (_, i) => i + 3));
  expect(told).toEqual(["1"]);
  take(reorderMax + 3);
  expect(told).toHaveLength(reorderMax + 2);
});

test("missing trades are asked for so many times, ever less often", () => {
  const { line, asked, trades, take } = follow();
  take(1, 3);
  line.runUntil(reorderNs);
  for (let tick = 0; tick < 1_000; tick++) trades.tick();
  expect(asked).toHaveLength(1 + ASKS_MAX);
  // Another gap is worth as many questions.
  take(5);
  line.runUntil(line.nowNs + reorderNs);
  for (let tick = 0; tick < 1_000; tick++) trades.tick();
  expect(asked.filter(({ first }) => first === 4)).toHaveLength(1 + ASKS_MAX);
});

test("the oldest gap is abandoned when there are too many", () => {
  const { line, told, take } = follow();
  take(1);
  for (let gap = 1; gap <= MISSING_RANGES_MAX + 1; gap++) {
    take(2 * gap + 1);
    line.runUntil(line.nowNs + reorderNs);
  }
  told.length = 0;
  take(2, 4);
  expect(told).toEqual(["again", "4"]);
});

test("without sequence numbers, recent ids are remembered across restarts", () => {
  const first = follow({ goesOn: "unnumbered" });
  first.take(...Array.from({ length: TRADE_IDS_MAX + 1 }, (_, i) => i + 1));
  const second = follow({ goesOn: "unnumbered" });
  const memory = first.trades.takeMemory([]);
  expect(memory.tradeIds).toHaveLength(TRADE_IDS_MAX);
  second.trades.restore(memory);
  expect(first.trades.takeMemory([]).tradeIds).toEqual([]);
  for (const { told, take } of [first, second]) {
    told.length = 0;
    take(2, TRADE_IDS_MAX + 1, 1);
    expect(told).toEqual(["again", "again", "1"]);
  }
});

test("the next epoch treats undelivered trades as missing, by number or by id", () => {
  const numbered = follow();
  numbered.take(1, 2, 3, 4);
  expect(numbered.trades.takeMemory([tradeOf(4), tradeOf(2), tradeOf(3)])).toEqual({
    sequence: 4,
    missing: [{ first: 2, last: 4 }],
    tradeIds: [],
  });
  const named = follow({ goesOn: "unnumbered" });
  named.take(1, 2, 3);
  expect(named.trades.takeMemory([{ sequence: 0, tradeId: "3" }]).tradeIds).toEqual(["1", "2"]);
  expect(named.trades.takeMemory([]).tradeIds).toEqual(["3"]);
});

test("a sequence reset is accepted after enough trades, but repeated old trades never are", () => {
  const { told, trades } = follow();
  trades.take(tradeOf(5_000, 1));
  for (let i = 1; i <= 2 * RENUMBERED_IN_A_ROW; i++) trades.take(tradeOf(i, 1));
  expect(new Set(told.splice(0))).toEqual(new Set(["5000", "again"]));
  for (let i = 1; i <= RENUMBERED_IN_A_ROW + 2; i++) trades.take(tradeOf(i, 1 + i));
  expect(told.slice(RENUMBERED_IN_A_ROW - 1)).toEqual([
    "again",
    String(RENUMBERED_IN_A_ROW + 1),
    String(RENUMBERED_IN_A_ROW + 2),
  ]);
});
