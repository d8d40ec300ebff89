import { deepStrictEqual, ok } from "node:assert";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import { type BenchRow, spreadOf } from "../row.ts";
import { writeCandles } from "./candles.ts";
import { CHECKOUT } from "./command-cost.ts";
import { peerRun } from "./python-speed.ts";
import { CASH } from "./random-trades.ts";
import { type Variant, vectorbtRun } from "./vectorbt-speed.ts";
import { SINGLE_RUN } from "./single-run.ts";

const bench = "tables";
const CROSS = join(import.meta.dirname, "python/cross_table.py");
const TERMS = ["--cash", String(CASH), "--fee", "0.1%"];
/** As in vectorbt, all start with the first value of the longest average. */
const GRID = ["--vary", "fast=5..29", "--vary", "slow=40..118:2", "--from", "2018-01-05T21:00:00Z"];
const SWEEPS = {
  "1,000 variants": [CROSS],
  "1,000 variants with shared averages": [CROSS, "--set", "shares=true"],
  "the same on one thread": [CROSS, "--set", "shares=true", "--workers", "1"],
  "1,000 variants in TypeScript": [join(import.meta.dirname, "sma-cross.ts")],
};

/** CPU seconds of one turn. Theirs are undefined if the peer is not installed. */
interface Pair {
  readonly name: string;
  readonly against: string;
  readonly target?: string;
  readonly ours: number;
  readonly theirs: number | undefined;
}

/** Whole commands with a strategy that is a table, on six years of hours, in turns with their peers. */
export function benchTables(say: (text: string) => void, { turns = 3 } = {}): BenchRow[] {
  if (process.platform !== "linux" || spawnSync("python3", ["-c", "import pandas"]).status !== 0) {
    say("skipped tables: they are timed on Linux, with Python and pandas");
    return [];
  }
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    mkdirSync(join(folder, "data"));
    const data = writeCandles(join(folder, "data/hours.csv"), { count: 6 * 8_766, intervalMs: HOUR_MS });
    // The first start fills the compile cache.
    ownRun(["backtest", CROSS, ...TERMS], data);
    const pairs = Array.from({ length: turns }, (_, turn) => {
      say(`tables: turn ${turn + 1} of ${turns}`);
      return [besideTypeScript(data), besideBacktestingPy(data), ...besideVectorbt(data)];
    });
    return [...Map.groupBy(pairs.flat(), ({ name }) => name).values()].flatMap((ofJob) => rowsOf(ofJob, say));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function rowsOf(pairs: readonly Pair[], say: (text: string) => void): BenchRow[] {
  const [{ name, against, target }] = pairs;
  const own = { bench, case: name, ...spreadOf(pairs.map(({ ours }) => ours)), unit: "CPU s" };
  const times = pairs.map(({ ours, theirs = NaN }) => ours / theirs);
  if (!times.some(Number.isNaN))
    return [own, { bench, case: name, ...spreadOf(times), unit: `times ${against}`, ...(target && { target }) }];
  say(`skipped ${against}: it is not installed`);
  return [own];
}

function besideTypeScript(data: string): Pair {
  const [ours, theirs] = ["dip_table.py", "dip.ts"].map((file) =>
    // By then the two ways to start an RSI agree.
    ownRun(["backtest", join(CHECKOUT, "examples/strategies", file), ...TERMS, "--from", "2018-02-01"], data),
  );
  deepStrictEqual(ours.result.performance, theirs.result.performance);
  return { name: "dip_table.py with its checks", against: "dip.ts", ours: ours.seconds, theirs: theirs.seconds };
}

function besideBacktestingPy(data: string): Pair {
  const { seconds, result } = ownRun(["backtest", CROSS, ...TERMS, ...SINGLE_RUN], data);
  const { trades, totalReturn } = result.performance;
  const theirs = peerRun("backtesting", dirname(data), { seconds, trades, profit: (totalReturn ?? NaN) * CASH });
  return { name: "one backtest", against: "backtesting.py", target: "<= 1", ours: seconds, theirs: theirs?.seconds };
}

function besideVectorbt(data: string): Pair[] {
  const sweeps = Object.entries(SWEEPS).map(([name, args]) => ({
    name,
    ...ownRun(["sweep", ...args, ...TERMS, ...GRID], data),
  }));
  const { variants = [] } = sweeps[0].result;
  ok(variants.length === 1_000, "some runs failed");
  for (const { result } of sweeps) deepStrictEqual(result.variants, variants);
  const theirs = vectorbtRun(data, variants)?.seconds;
  return sweeps.map(({ name, seconds, result }) => {
    const aim = "shortCut" in result && { target: "<= 0.5" };
    return { name, against: "vectorbt", ...aim, ours: seconds, theirs };
  });
}

function ownRun(
  args: readonly string[],
  data: string,
): { seconds: number; result: Variant & { variants?: Variant[] } } {
  // A new folder has no cached runs.
  const runs = mkdtempSync(join(dirname(data), "../runs-"));
  const command = [process.execPath, join(CHECKOUT, "bin/tradeswarm.js"), ...args];
  const timed = [
    join(import.meta.dirname, "python/all_cpu.py"),
    ...command,
    "--data",
    data,
    "--runs",
    runs,
    "--json",
    "-q",
  ];
  const printed = execFileSync("python3", timed, { encoding: "utf8", maxBuffer: 2 ** 28 }).trimEnd();
  const end = printed.lastIndexOf("\n");
  return { seconds: Number(printed.slice(end)), result: JSON.parse(printed.slice(0, end)) as Variant };
}
