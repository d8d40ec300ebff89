import { ok } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Performance } from "../../src/results/performance/performance.ts";
import { type BenchRow, median } from "../row.ts";
import { costOf } from "./command-cost.ts";
import { writeBook } from "./made-up-book.ts";
import { python } from "./peers.ts";

const AGENT = join(import.meta.dirname, "touch-quotes.ts");
const CASH = 100_000;
const TERMS = [
  "--market",
  "queue",
  "--queue",
  "risk-averse",
  "--latency",
  "10ms",
  "--fee",
  "0",
  "--cash",
  String(CASH),
];
/** The command's time on a recording of so many seconds counts as its start-up. */
const START_UP_SECONDS = 2;
/** Less than a tick on one lot. */
const PROFIT_TOLERANCE = 0.00005;
const bench = "beside hftbacktest";

interface Run {
  readonly seconds: number;
  readonly fills: number;
  readonly profit: number;
}

/** A quoting rule on a made-up order book, in turns with hftbacktest once it is imported and compiled. */
export function benchHftbacktest(say: (text: string) => void, { seconds = 360, turns = 3 } = {}): BenchRow[] {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const short = join(folder, "short.tsd");
    const long = join(folder, "long.tsd");
    writeBook(short, START_UP_SECONDS);
    const name = `${writeBook(long, seconds).toLocaleString("en-US")} rows of a book`;
    // The first start fills the compile cache.
    ownRun(short);
    const all = Array.from({ length: turns }, () => {
      const startUp = ownRun(short);
      const ours = ownRun(long);
      return { startUp, ours, theirs: peerRun(long, ours) };
    });
    const whole = median(all.map(({ ours }) => ours.seconds));
    const own = whole - median(all.map(({ startUp }) => startUp.seconds));
    const peer = median(all.map(({ theirs }) => theirs?.seconds ?? NaN));
    if (Number.isNaN(peer)) say("skipped hftbacktest: it is not installed");
    const comparison = peer > 0 && { ratio: peer / own, against: `hftbacktest (${peer.toFixed(2)})` };
    return [
      { bench, case: `${name}, whole command`, value: whole, unit: "CPU s" },
      { bench, case: `${name}, start-up apart`, value: own, unit: "CPU s", ...comparison },
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function ownRun(data: string): Run {
  const runs = mkdtempSync(join(dirname(data), "runs-"));
  const { output, seconds } = costOf([
    "backtest",
    AGENT,
    "--data",
    data,
    ...TERMS,
    "--no-check",
    "--runs",
    runs,
    "--json",
    "-q",
  ]);
  const { performance, run } = JSON.parse(output) as { performance: Performance; run: string };
  const lines = readFileSync(join(run, "fills.csv"), "utf8").trim().split("\n");
  return { seconds, fills: lines.length - 1, profit: (performance.totalReturn ?? NaN) * CASH };
}

/** @throws {Error} unless it has as many fills and the same profit */
function peerRun(data: string, ours: Run): Run | undefined {
  const theirs = python(["touch_quotes.py", "hftbacktest", `${data}.rows`]) as Run | undefined;
  if (theirs === undefined) return undefined;
  ok(
    ours.fills > 0 && ours.fills === theirs.fills && Math.abs(ours.profit - theirs.profit) < PROFIT_TOLERANCE,
    `${ours.fills} fills have made ${ours.profit}, but ${theirs.fills} have made ${theirs.profit} in hftbacktest`,
  );
  return theirs;
}
