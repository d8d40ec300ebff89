import { ok } from "node:assert";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BacktestInputs, loadCode, loadInputs } from "../../src/backtest/inputs/backtest-inputs.ts";
import { DEFAULT_MODEL } from "../../src/backtest/layers/market-layers.ts";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { sum } from "../../src/core/statistics/descriptive.ts";
import { netProfit } from "../../src/results/performance/performance.ts";
import { writeBook } from "../backtest/made-up-book.ts";
import { python } from "../backtest/peers.ts";
import { type BenchRow, median } from "../row.ts";
import { playedFeed, recordedFeed } from "./peer-feeds.ts";

/** How often the ladder is renewed, and its latency, in milliseconds. */
const SETTINGS = [
  [100, 10],
  [100, 50],
  [10, 1],
  [1_000, 10],
];
/** A result depends much on where the renewals fall within their period, so each setting begins at this many places. */
const PHASES = 10;
/** From the peer's time 0 to the first decision. The book has begun a second before that at the latest. */
const LEAD_MS = 60_000;
const bench = "ladder";

interface Job {
  readonly everyMs: number;
  readonly latencyMs: number;
  readonly startMs: number;
  readonly qty: number;
}

interface Run {
  readonly seconds: number;
  readonly orders: number;
  readonly qty: number;
  readonly profit: number;
}

/** A ladder in both programs: fills, profits and warm runs' times. @param data a dataset of a BTCUSDT perpetual, or else a made-up one */
export async function benchLadder(say: (text: string) => void, data?: string): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const path = data ?? join(folder, "book.tsd");
    if (data === undefined) writeBook(path, 360);
    const inputs = await loadInputs({
      agent: join(import.meta.dirname, "by-orders.ts"),
      data: [path],
      reading: {},
      readsBook: true,
    });
    if (inputs.book?.bookTick === "0.1" && inputs.book.lot === "0.001") return await compare(inputs, folder, say);
    say("skipped ladder: it needs a book in ticks of 0.1 and lots of 0.001");
    return [];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function compare(inputs: BacktestInputs, folder: string, say: (text: string) => void): Promise<BenchRow[]> {
  const { book, bars } = inputs;
  ok(book !== undefined);
  const zeroMs = 1_000 * Math.ceil(bars.firstMs / 1_000 + 1) - LEAD_MS;
  const shiftNs = Number(book.startUnixNs - BigInt(zeroMs) * 1_000_000n);
  const recorded = join(folder, "recorded");
  const played = join(folder, "played");
  writeFileSync(recorded, recordedFeed(book, shiftNs));
  writeFileSync(played, playedFeed(book, shiftNs));
  const quoting = { ...inputs, ...(await loadCode(join(import.meta.dirname, "by-quotes.ts"))) };
  const rows: BenchRow[] = [];
  for (const [everyMs, latencyMs] of SETTINGS) {
    const name = `every ${everyMs} ms, latency ${latencyMs} ms`;
    const jobs = Array.from({ length: PHASES }, (_, at) => ({
      everyMs,
      latencyMs,
      startMs: LEAD_MS + (at * everyMs) / PHASES,
      qty: 0.002,
    }));
    // One lot cannot fill in part, which hftbacktest's exchange here never does.
    const ofOneLot = jobs.map((job) => ({ ...job, qty: 0.001 }));
    const ownOfOneLot = ofOneLot.map((job) => ownRun(inputs, job, zeroMs));
    const own = jobs.map((job) => ownRun(inputs, job, zeroMs));
    const asked = [
      ...jobs.map((job) => ({ ...job, feed: recorded })),
      ...ofOneLot.map((job) => ({ ...job, feed: played })),
    ];
    const peer = python(["../ladder/ladder.py", "hftbacktest"], JSON.stringify(asked)) as Run[] | undefined;
    const theirs = peer?.slice(0, PHASES);
    if (rows.length === 0) {
      if (peer === undefined) say("skipped hftbacktest: it is not installed");
      const quoted = [...jobs, ...jobs].map((job) => ownRun(quoting, job, zeroMs));
      rows.push(timeRow(`${name}, first run`, ownOfOneLot.slice(0, 1), theirs));
      rows.push(timeRow(`${name}, agent.quote`, quoted.slice(PHASES), theirs));
    }
    rows.push(timeRow(name, own, theirs), ...resultRows(name, own, theirs));
    rows.push(...resultRows(`${name}, one lot on equal events`, ownOfOneLot, peer?.slice(PHASES)));
  }
  return rows;
}

/** As a sweep runs a variant: behind the guard and the risk checks, and without a report. */
function ownRun(inputs: BacktestInputs, { everyMs, latencyMs, startMs, qty }: Job, zeroMs: number): Run {
  const fromMs = zeroMs + startMs;
  const before = process.cpuUsage();
  const record = runBacktest({
    ...inputs,
    fromMs,
    startMs: fromMs,
    zeroMs: fromMs,
    parameters: { everyMs, qty },
    makerFee: -0.00005,
    marketModel: { ...DEFAULT_MODEL, layer: "queue", latencyMs, orderRate: "none" },
    keepsCurve: false,
    plots: "none",
  });
  const { user, system } = process.cpuUsage(before);
  const filled = sum(record.fills.map((fill) => fill.qty));
  return { seconds: (user + system) / 1e6, orders: record.counts.orders, qty: filled, profit: netProfit(record) };
}

function timeRow(name: string, own: readonly Run[], theirs: readonly Run[] | undefined): BenchRow {
  const value = median(own.map(({ seconds }) => seconds));
  const peer = theirs && median(theirs.map(({ seconds }) => seconds));
  const comparison = peer !== undefined && { ratio: peer / value, against: `hftbacktest (${peer.toFixed(3)})` };
  return { bench, case: name, value, unit: "CPU s", ...comparison };
}

/** Means over the phases, with their ranges. */
function resultRows(name: string, own: readonly Run[], theirs: readonly Run[] | undefined): BenchRow[] {
  const units = { orders: "orders", qty: "BTC filled", profit: "USDT of profit" };
  return (["orders", "qty", "profit"] as const).map((figure) => {
    const values = own.map((run) => run[figure]);
    const peers = theirs?.map((run) => run[figure]);
    const comparison = peers && {
      ratio: sum(values) / sum(peers),
      against: `hftbacktest's ${short(sum(peers) / PHASES)} ${rangeOf(peers)}`,
    };
    return {
      bench,
      case: name,
      value: sum(values) / PHASES,
      unit: `${units[figure]} ${rangeOf(values)}`,
      ...comparison,
    };
  });
}

function rangeOf(values: readonly number[]): string {
  return `(${short(Math.min(...values))} to ${short(Math.max(...values))})`;
}

function short(value: number): number {
  return Number(value.toPrecision(3));
}
