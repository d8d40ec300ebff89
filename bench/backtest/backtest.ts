import { deepStrictEqual, ok } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import { openBars } from "../../src/data/bars.ts";
import { performanceOf } from "../../src/results/performance/performance.ts";
import { cpuSecondsOf } from "../event-queue.ts";
import type { BenchRow } from "../row.ts";
import { writeCandles } from "./candles.ts";
import { type Cost, costOf } from "./command-cost.ts";
import { memberRows } from "./members.ts";
import { fastest, PEERS } from "./peers.ts";
import agent from "./strategy.ts";
import { defineAgent } from "../../src/agents/define-agent.ts";

const [HOURS, MINUTES] = [6 * 8_766, 5 * 525_960];

/** The engine against other backtesters, and the whole command against its targets. */
export async function benchBacktest(say: (text: string) => void): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  const candles = (count: number, intervalMs: number): string =>
    writeCandles(join(folder, `${count}.csv`), { count, intervalMs });
  try {
    const hours = candles(HOURS, HOUR_MS);
    const rows = await engineRows(hours, say);
    const short = candles(10, HOUR_MS);
    // The first start fills the compile cache.
    const start = Math.min(commandCost(short).seconds, commandCost(short).seconds);
    // The averages span the same time on minutes as on hours.
    const slower = ["--set", "fast=1200", "--set", "slow=3000"];
    const [year, five] = [MINUTES / 5, MINUTES].map((count) => commandCost(candles(count, 60_000), slower));
    const bench = "backtest command";
    const timed = (what: string, seconds: number, limit: number): BenchRow => ({
      bench,
      case: `${what}, after the start`,
      value: seconds - start,
      unit: "CPU s",
      ratio: limit / (seconds - start),
      against: "the target",
      target: `<= ${limit} s`,
    });
    return [
      ...rows,
      ...(await memberRows(hours)),
      await portfolioRow(candles(200, HOUR_MS)),
      { bench, case: "start: 10 bars", value: start, unit: "CPU s" },
      timed("6 years of hours", commandCost(hours).seconds, 1),
      timed("5 years of minutes", five.seconds, 10),
      {
        bench,
        case: "memory, 5 years of minutes",
        value: five.mib,
        unit: "MiB",
        ratio: five.mib / year.mib,
        against: "that of 1 year",
      },
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Every market trades at every close, under a limit over all of them. */
async function portfolioRow(path: string): Promise<BenchRow> {
  const candles = await openBars(path);
  const rebalancer = defineAgent(({ markets }) => ({
    onBars: (self) =>
      self.target(
        Object.fromEntries(markets.map(({ symbol }) => [symbol, self.random("weights").uniform() / markets.length])),
      ),
  }));
  const [few, many] = [10, 500].map((length) => {
    const [bars, ...others] = Array.from({ length }, (_, at) => ({ ...candles, symbol: `S${at}` }));
    const options = { agent: rebalancer, bars, others, cash: 1e7, limits: { grossExposureMax: 1e8 } };
    return (fastest(() => void runBacktest(options)) / length / candles.count) * 1e9;
  });
  return {
    bench: "backtest engine",
    case: "rebalancing 500 instruments",
    value: many,
    unit: "ns/bar",
    ratio: few / many,
    against: "10 instruments",
  };
}

async function engineRows(path: string, say: (text: string) => void): Promise<BenchRow[]> {
  const options = { agent, bars: await openBars(path), cash: 1_000_000 };
  const record = runBacktest(options);
  const fills = record.fills.map(({ timeMs, side, price }) => [timeMs, side === "buy" ? price : -price]);
  const measure = (): number => fastest(() => void performanceOf(runBacktest(options)));
  const ours = {
    bench: "backtest engine",
    case: `6 years of hours, ${fills.length} fills`,
    value: (measure() / HOURS) * 1e9,
    unit: "ns/bar",
  };
  const rows: BenchRow[] = [ours];
  for (const [name, run] of Object.entries(PEERS)) {
    const peer = run(path);
    if (peer === undefined) {
      say(`skipped ${name}: it is not installed`);
      continue;
    }
    deepStrictEqual(peer.fills, fills, `${name} made other fills`);
    ok(
      peer.equity === undefined || Math.abs(peer.equity - (record.daily.equity.at(-1) ?? 0)) < 0.01,
      `${name} ended with another equity`,
    );
    // Measured again beside each peer, because the machine's load changes.
    const seconds = measure();
    rows.push({ ...ours, value: (seconds / HOURS) * 1e9, ratio: peer.seconds / seconds, against: name });
  }
  const sweep = cpuSecondsOf(() => {
    for (let run = 0; run < 1_000; run++)
      performanceOf(
        runBacktest({ ...options, parameters: { fast: 5 + (run % 25), slow: 40 + 2 * Math.floor(run / 25) } }),
      );
  });
  return [
    ...rows,
    {
      ...ours,
      case: "1,000 runs on one thread",
      value: sweep,
      unit: "CPU s",
      ratio: 120 / sweep,
      against: "the target",
      target: "<= 60 s on two cores",
    },
  ];
}

/** Reading, the run, all checks and the report, in a new process. */
function commandCost(data: string, more: readonly string[] = []): Cost {
  const file = join(import.meta.dirname, "strategy.ts");
  return costOf(["backtest", file, "--data", data, "--cash", "1000000", "--runs", dirname(data), "-q", ...more]);
}
