import { GCProfiler, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

import { assert } from "../src/core/assert.ts";
import { RecordRing } from "../src/core/record-ring.ts";
import { FastBook } from "../src/market/fast-book.ts";
import type { BookRules } from "../src/market/order-book.ts";
import { RecordKind } from "../src/model/record.ts";
import { TradeWord } from "../src/model/report.ts";
import type { Flow } from "./flows.ts";
import { hostileFlow, jumpingFlow, mixOf, neutralFlow, roamingFlow } from "./flows.ts";
import { latenciesOf } from "./latencies.ts";
import { PEERS, createPeer, runPeer, translateFlow } from "./peer-books.ts";
import type { PeerCommand, PeerName } from "./peer-books.ts";
import type { BenchRow } from "./row.ts";
import { BARE_IDS, resetBare, runBare } from "./bare-book.ts";
import type { Run } from "./best-time.ts";
import { BestTime } from "./best-time.ts";
import { TradeSum } from "./trade-sum.ts";

export interface MatchingBenchOptions {
  /** Commands of each flow that are measured. */
  readonly commands?: number;
  /** How many of them the peers execute: they are hundreds of times slower. */
  readonly peerCommands?: number;
  readonly rounds?: number;
  /** Commands in which garbage collections are counted. */
  readonly collectedCommands?: number;
}

const DEFAULTS = { commands: 1_000_000, peerCommands: 20_000, rounds: 7, collectedCommands: 10_000_000 } as const;

const bench = "matching";
const unit = "M commands/s";

/** Matching speed of one book, in turns with the bare book, and against two npm packages. */
export function benchMatching(options: MatchingBenchOptions = {}): BenchRow[] {
  const settings = { ...DEFAULTS, ...options };
  return [neutralFlow, roamingFlow, jumpingFlow, hostileFlow].flatMap((create) =>
    benchFlow(create(settings.commands), settings),
  );
}

function benchFlow(flow: Flow, settings: Required<MatchingBenchOptions>): BenchRow[] {
  assert(flow.commands <= BARE_IDS, "the bare book has room for the flow's ids");
  const [silent, publishing, bare] = [new BestTime(flow), new BestTime(flow), new BestTime(flow)];
  for (let round = 0; round < settings.rounds; round++) {
    silent.round(bookRun(flow, "nothing"));
    publishing.round(bookRun(flow, "every change"));
    bare.round(bareRun(flow));
  }
  const book = createBook(flow.rules, "nothing");
  runFast(book, flow, 0, flow.commands);
  const bareTrades = runBare(flow.words, 0, 0);
  assert(bareTrades === book.tradeCount, `the bare book made ${bareTrades} trades, the real one ${book.tradeCount}`);
  const { percentiles, clockNs } = latenciesOf(flow, () => bookRun(flow, "nothing"));
  const bareLatencies = latenciesOf(flow, () => bareRun(flow));
  const count = (number: number): string => number.toLocaleString("en-US");
  return [
    {
      bench,
      case: `${flow.name}: ${mixOf(flow)}`,
      value: silent.rate,
      unit,
      ratio: silent.rate / bare.rate,
      against: "the bare book",
      target: ">= 0.6 x, p99 < 350 ns, p99.9 < 700 ns",
      percentiles,
    },
    {
      bench,
      case: `${flow.name}, every change published`,
      value: publishing.rate,
      unit,
      ratio: publishing.rate / silent.rate,
      against: "the same book silent",
    },
    { bench, case: `${flow.name}, the bare book`, value: bare.rate, unit, percentiles: bareLatencies.percentiles },
    ...benchPeers(flow, { commands: settings.peerCommands, ownRate: silent.rate }),
    { bench, case: `${flow.name}, reading the clock (subtracted)`, value: clockNs, unit: "ns" },
    {
      bench,
      case: `${flow.name}, memory with ${count(book.orderCount)} orders`,
      value: book.memoryBytes / 2 ** 20,
      unit: "MiB",
    },
    {
      bench,
      case: `${flow.name}, garbage collections in ${count(settings.collectedCommands)} commands`,
      value: countCollections(flow, settings.collectedCommands),
      unit: "collections",
      target: "0",
    },
  ];
}

function benchPeers(flow: Flow, options: { readonly commands: number; readonly ownRate: number }): BenchRow[] {
  const end = Math.min(flow.commands, flow.opening + options.commands);
  const translated = translateFlow(flow, end);
  const expected = fastTrades(flow, end).text;
  return PEERS.map((name) => {
    const [first, second] = [timePeer(name, translated, flow.opening), timePeer(name, translated, flow.opening)];
    assert(first.trades === expected, `${name} traded ${first.trades}, we ${expected}`);
    const value = (end - flow.opening) / Math.min(first.seconds, second.seconds) / 1e6;
    const against = `slower; same trades: ${expected}`;
    return { bench, case: `${flow.name}, ${name}`, value, unit, ratio: options.ownRate / value, against };
  });
}

function createBook(rules: BookRules, publishes: NonNullable<BookRules["publishes"]>): FastBook {
  // The reader takes each report at once, so short rings do, and stay in the first-level cache.
  const rings = { reports: new RecordRing({ records: 64 }), deltas: new RecordRing({ records: 64 }) };
  return new FastBook({ ...rules, publishes }, rings);
}

/** Executes commands; the reader takes the reports after each. */
function runFast(book: FastBook, flow: Flow, from: number, to: number): void {
  const { words, doubles } = flow;
  const { reports, deltas } = book;
  for (let at = from << 4; at < to << 4; at += 16) {
    book.apply(words, doubles, at, 0);
    reports.clear();
    deltas.clear();
  }
}

/** A new book for the flow. */
export function bookRun(flow: Flow, publishes: NonNullable<BookRules["publishes"]>): Run {
  return runFast.bind(undefined, createBook(flow.rules, publishes), flow);
}

/** The emptied bare book. */
function bareRun(flow: Flow): Run {
  resetBare();
  return runBare.bind(undefined, flow.words);
}

function timePeer(
  name: PeerName,
  commands: readonly PeerCommand[],
  opening: number,
): { seconds: number; trades: string } {
  const checked = createPeer(name);
  const sum = new TradeSum();
  const whole = { from: 0, to: opening };
  runPeer(checked, commands, whole);
  const seconds = secondsOf(() => runPeer(checked, commands, { from: opening, to: commands.length }, sum));
  return { seconds, trades: sum.text };
}

/** The trades of the commands between the opening and `end`. */
function fastTrades(flow: Flow, end: number): TradeSum {
  const book = createBook(flow.rules, "nothing");
  const sum = new TradeSum();
  runFast(book, flow, 0, flow.opening);
  const { words } = book.reports;
  for (let at = flow.opening << 4; at < end << 4; at += 16) {
    book.apply(flow.words, flow.doubles, at, 0);
    for (; !book.reports.isEmpty; book.reports.shift()) {
      const from = book.reports.front;
      if (words[from] !== RecordKind.trade) continue;
      const [taker, maker] = [words[from + TradeWord.takerOrderId], words[from + TradeWord.makerOrderId]];
      sum.add(taker, maker, words[from + TradeWord.priceTicks], words[from + TradeWord.qtyLots]);
    }
  }
  assert(words === book.reports.words, "the ring has not grown");
  return sum;
}

/** Runs the flow again and again on new books; making them is left out of the count. */
function countCollections(flow: Flow, commands: number): number {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  let collections = 0;
  for (let left = commands; left > 0; left -= flow.commands - flow.opening) {
    const book = createBook(flow.rules, "nothing");
    runFast(book, flow, 0, flow.opening);
    // What was made before the count began is nobody's garbage here.
    collect();
    const profiler = new GCProfiler();
    profiler.start();
    runFast(book, flow, flow.opening, flow.commands);
    collections += profiler.stop()?.statistics.length ?? 0;
  }
  return collections;
}

/** CPU seconds of this thread that the work takes: other programs on the machine count less than on the clock. */
function secondsOf(work: () => void): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1e6;
}
