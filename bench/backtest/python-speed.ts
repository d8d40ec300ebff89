import { ok } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import type { Performance } from "../../src/results/performance/performance.ts";
import { type BenchRow, spreadOf } from "../row.ts";
import { writeCandles, writeShares } from "./candles.ts";
import { type Cost, costOf, timed } from "./command-cost.ts";
import { SINGLE_RUN } from "./single-run.ts";

const bench = "Python";
const CASH = 1_000_000;
const YEAR_HOURS = 8_766;
/** By their packages. */
const PEERS = { backtrader: "backtrader", backtesting: "backtesting.py" };

interface Job {
  readonly name: string;
  readonly file: string;
  /** Writes its candles into a new folder. */
  readonly write: (folder: string) => void;
}

export interface Run {
  /** Of CPU time, in all processes. */
  readonly seconds: number;
  readonly trades: number;
  readonly profit: number;
}

const onCoins = (count: number, hours: number): Job => ({
  name: `on_bar, ${count} x ${hours.toLocaleString("en-US")} hours`,
  file: "python/cross.py",
  write: (folder) => {
    mkdirSync(folder);
    for (let seed = 1; seed <= count; seed++)
      writeCandles(join(folder, `COIN${seed}.csv`), { count: hours, intervalMs: HOUR_MS, seed });
  },
});

const onShares = (count: number, days: number): Job => ({
  name: `on_bars, ${count} x ${days.toLocaleString("en-US")} days`,
  file: "python/cross_together.py",
  write: (folder) => void writeShares(folder, { count, days }),
});

/**
 * One rule in Python: here, in backtrader and in backtesting.py, in turns. Each time is that of a whole program, which
 * starts, reads the files and runs once. Ours also writes its report.
 */
export function benchPython(say: (text: string) => void, { turns = 3, only = /./ } = {}): BenchRow[] {
  if (spawnSync("python3", ["--version"]).status !== 0) {
    say("skipped Python: it is not installed");
    return [];
  }
  const jobs = [onCoins(1, 6 * YEAR_HOURS), onCoins(5, 2 * YEAR_HOURS), onCoins(20, YEAR_HOURS), onShares(50, 2_520)];
  const inTypeScript = { ...onCoins(20, YEAR_HOURS), name: "TypeScript, 20 x 8,766 hours", file: "sma-cross.ts" };
  const chosen = [...jobs, inTypeScript].filter(({ name }) => only.test(name));
  return chosen.flatMap((job) => {
    const root = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
    try {
      return jobRows(job, { root, turns, say });
    } finally {
      rmSync(root, { recursive: true });
    }
  });
}

function jobRows(
  job: Job,
  { root, turns, say }: { root: string; turns: number; say: (text: string) => void },
): BenchRow[] {
  const data = join(root, "data");
  job.write(data);
  const rounds = Array.from({ length: turns }, () => {
    const ours = ownRun(job, data, join(root, "runs"));
    return { ours, peers: Object.keys(PEERS).map((name) => peerRun(name, data, ours)) };
  });
  const own = { bench, case: job.name, ...spreadOf(rounds.map(({ ours }) => ours.seconds)), unit: "CPU s" };
  say(`${job.name}: ${own.value.toFixed(1)} CPU s`);
  const ratios = Object.values(PEERS).flatMap((name, at) => {
    const times = rounds.map(({ ours, peers }) => ours.seconds / (peers[at]?.seconds ?? NaN));
    if (!times.some(Number.isNaN)) return [{ bench, case: job.name, ...spreadOf(times), unit: `times ${name}` }];
    say(`skipped ${name}: it is not installed`);
    return [];
  });
  return [own, ...ratios];
}

function ownRun({ file }: Job, data: string, runs: string): Run {
  const terms = ["--cash", String(CASH), "--fee", "0.1%", ...SINGLE_RUN, "--runs", runs, "--json", "-q"];
  const { seconds, output } = costOf(["backtest", join(import.meta.dirname, file), "--data", data, ...terms]);
  const { performance } = JSON.parse(output) as { performance: Performance };
  return { seconds, trades: performance.trades, profit: (performance.totalReturn ?? NaN) * CASH };
}

/** @throws {Error} unless it closes as many trades as we do, and makes the same profit to the cent */
export function peerRun(name: string, data: string, ours: Run): Omit<Cost, "mib"> | undefined {
  const { output, ...took } = timed(["python3", join(import.meta.dirname, "python/peer_cross.py"), name, data]);
  const theirs = JSON.parse(output.trim().split("\n").at(-1) ?? "") as Omit<Run, "seconds"> | null;
  if (theirs === null) return undefined;
  ok(
    ours.trades > 0 && ours.trades === theirs.trades && Math.abs(ours.profit - theirs.profit) < 0.01,
    `${ours.trades} trades make ${ours.profit}, but ${theirs.trades} make ${theirs.profit} in ${name}`,
  );
  return took;
}
