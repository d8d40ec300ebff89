import { deepStrictEqual } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import type { Performance } from "../../src/results/performance/performance.ts";
import { type BenchRow, median, spreadOf } from "../row.ts";
import { writeCandles, writeFunding, writeScores, writeShares, writeUniverse } from "./candles.ts";
import { CHECKOUT, type Cost, costOf } from "./command-cost.ts";
import { SINGLE_RUN } from "./single-run.ts";

const bench = "commands";
const HOURS = 6 * 8_766;
const DAYS = 2_520;
const CASH = ["--cash", "1000000"];

interface Job {
  readonly name: string;
  /** Writes its data into a folder. @returns the arguments of its command */
  readonly prepare: (folder: string) => string[];
  /** The most that it may take, as a multiple of release 2c63eb4. Without it, the two are not compared. */
  readonly timesBaselineMax?: number;
  /** Set where that release has other results, which later ones have corrected. */
  readonly wasCorrected?: boolean;
  /** Another job, and the most that this one may take as a multiple of that. */
  readonly beside?: { readonly job: Job; readonly timesMax: number };
}

const strategy = (file: string): string => join(import.meta.dirname, file);
const example = (file: string): string => join(CHECKOUT, "examples/strategies", file);
const hoursIn = (folder: string): string =>
  writeCandles(join(folder, "hours.csv"), { count: HOURS, intervalMs: HOUR_MS });

const onHours = (file: string, count = HOURS): Job => ({
  name: `${file}, ${count.toLocaleString("en-US")} hours`,
  prepare: (folder) => {
    const data = writeCandles(join(folder, "hours.csv"), { count, intervalMs: HOUR_MS });
    return ["backtest", example(file), "--data", data];
  },
});

const onMinutes = (count: number): Job => ({
  name: `${count.toLocaleString("en-US")} minutes`,
  prepare: (folder) => {
    const data = writeCandles(join(folder, "minutes.csv"), { count, intervalMs: 60_000 });
    return ["backtest", strategy("released-dip.ts"), "--interval", "1m", "--data", data];
  },
});

const onShares = (count: number): Job => ({
  name: `${count.toLocaleString("en-US")} files, --no-check`,
  prepare: (folder) => {
    const data = writeShares(join(folder, "shares"), { count, days: DAYS });
    return ["backtest", strategy("sma-cross.ts"), ...SINGLE_RUN, ...CASH, "--data", data];
  },
});

const onOtherHistories = (command: string, years: number, ...flags: string[]): Job => ({
  name: `${[command, "dip.ts", ...flags].join(" ")}, ${years} years of hours`,
  prepare: (folder) => {
    const data = writeCandles(join(folder, "hours.csv"), { count: years * 8_766, intervalMs: HOUR_MS });
    return [command, example("dip.ts"), ...flags, "--data", data];
  },
});

const ROTATION: Job = {
  name: "rotation, 20 of 500",
  prepare: (folder) => {
    const data = writeShares(join(folder, "shares"), { count: 500, days: DAYS });
    return ["backtest", example("rotation.ts"), "--set", "top=20", ...CASH, "--data", data];
  },
};

const JOBS: readonly Job[] = [
  onHours("dip.ts", 100),
  onOtherHistories("stress", 2),
  onOtherHistories("stress", 6),
  onOtherHistories("backtest", 6, "--luck", "200", "--all-histories"),
  {
    name: "walk-forward of 100",
    prepare: (folder) => {
      const search = ["--vary", "oversold=10..59", "--vary", "share=0.25,0.5", "--walk-forward", "365:90"];
      return ["sweep", strategy("released-dip.ts"), ...search, "--data", hoursIn(folder)];
    },
    timesBaselineMax: 0.55,
  },
  { ...onMinutes(3_000_000), timesBaselineMax: 0.55, beside: { job: onMinutes(300_000), timesMax: 12 } },
  { ...ROTATION, timesBaselineMax: 1 },
  {
    name: "the same by a column of own data",
    prepare: (folder) => {
      const scores = writeScores(join(folder, "scores.csv"), { count: 500, days: DAYS });
      const [command, , ...terms] = ROTATION.prepare(folder);
      return [command, strategy("scored-rotation.ts"), ...terms, "--extra-data", scores];
    },
    beside: { job: ROTATION, timesMax: 1.25 },
  },
  {
    name: "trailing stops in 100 shares with listings, gaps, splits and dividends",
    prepare: (folder) => {
      const data = writeUniverse(join(folder, "universe"), { count: 100, days: DAYS });
      return ["backtest", strategy("trend-trail.ts"), ...CASH, "--data", data];
    },
    timesBaselineMax: 1,
    wasCorrected: true,
  },
  {
    name: "100 runs with trailing stops, funding and a daily trend",
    prepare: (folder) => {
      const funding = writeFunding(join(folder, "funding.csv"), { count: HOURS / 8 });
      const search = ["--set", "longer=1d", "--vary", "value=2000..11900:100"];
      return ["sweep", strategy("trend-trail.ts"), ...search, ...CASH, "--funding", funding, "--data", hoursIn(folder)];
    },
    timesBaselineMax: 1,
    wasCorrected: true,
  },
  { ...onShares(5_000), beside: { job: onShares(500), timesMax: 12 } },
];

const PYTHON_JOB: Job = { ...onHours("dip.py"), beside: { job: onHours("dip.ts"), timesMax: 5 } };

interface Options {
  /** A built checkout of an earlier release. */
  readonly baseline?: string | undefined;
  readonly turns?: number;
  /** Chooses jobs by their names. */
  readonly only?: RegExp;
}

/** Whole commands with their default flags, as medians of CPU time in turns. */
export function benchCommands(
  say: (text: string) => void,
  { baseline = process.env["TRADESWARM_BENCH_BASELINE"], turns = 3, only = /./ }: Options = {},
): BenchRow[] {
  const hasPython = spawnSync("python3", ["--version"]).status === 0;
  if (baseline === undefined) say("skipped the earlier release: name its checkout in TRADESWARM_BENCH_BASELINE");
  if (!hasPython) say("skipped Python: it is not installed");
  const jobs = [...(hasPython ? [PYTHON_JOB] : []), ...JOBS].filter(({ name }) => only.test(name));
  return jobs.flatMap((job) => {
    const rows = jobRows(job, baseline, turns);
    say(`${job.name}: ${rows[0].value.toFixed(1)} CPU s`);
    return rows;
  });
}

/** @throws {Error} unless the baseline makes the same trades */
function jobRows(job: Job, baseline: string | undefined, turns: number): BenchRow[] {
  const { name, beside, timesBaselineMax } = job;
  const own = { job, checkout: CHECKOUT };
  const earlier = baseline === undefined || timesBaselineMax === undefined ? undefined : { job, checkout: baseline };
  const other = beside && { job: beside.job, checkout: CHECKOUT };
  const entries = [own, earlier, other].filter((entry) => entry !== undefined);
  const measured = inTurns(entries, turns);
  const [ours] = measured;
  const rows = costRows(name, ours);
  const compare = (label: string, theirs: Measured, timesMax: number | undefined): void => {
    const ratios = ours.costs.map(({ seconds }, turn) => seconds / theirs.costs[turn].seconds);
    const times = { bench, case: name, ...spreadOf(ratios), unit: `times ${label}` };
    rows.push(...costRows(label, theirs), { ...times, target: `<= ${timesMax}` });
  };
  if (earlier !== undefined) {
    if (job.wasCorrected !== true) deepStrictEqual(ours.trades, measured[1].trades, `${name}: the trades differ`);
    compare("the baseline", measured[1], timesBaselineMax);
  }
  if (beside !== undefined) compare(beside.job.name, measured[measured.length - 1], beside.timesMax);
  return rows;
}

function costRows(name: string, { costs }: Measured): BenchRow[] {
  return [
    { bench, case: name, ...spreadOf(costs.map(({ seconds }) => seconds)), unit: "CPU s" },
    { bench, case: name, ...spreadOf(costs.map(({ clockSeconds }) => clockSeconds)), unit: "s by the clock" },
    { bench, case: name, value: median(costs.map(({ mib }) => mib)), unit: "MiB" },
  ];
}

interface Measured {
  /** One for each turn. */
  readonly costs: readonly Cost[];
  /** For each run: the number of its trades, their fees and its return. */
  readonly trades: readonly string[];
}

function inTurns(entries: readonly { job: Job; checkout: string }[], turns: number): Measured[] {
  const root = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const commands = entries.map(({ job }) => job.prepare(mkdtempSync(join(root, "data-"))));
    const rounds = Array.from({ length: turns }, () =>
      entries.map(({ checkout }, at) => measure(commands[at], checkout, mkdtempSync(join(root, "runs-")))),
    );
    return entries.map((_, at) => ({
      costs: rounds.flatMap((round) => round[at].costs),
      trades: rounds[0][at].trades,
    }));
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** @param runs a new folder, which has no cached runs */
function measure(args: readonly string[], checkout: string, runs: string): Measured {
  const { output, ...cost } = costOf([...args, "--runs", runs, "--json", "-q"], checkout);
  rmSync(runs, { recursive: true });
  const json = JSON.parse(output) as { performance?: Performance; variants?: { performance: Performance }[] };
  const trades = (json.variants ?? [json]).map(({ performance }) =>
    JSON.stringify([performance?.trades, performance?.fees, performance?.totalReturn]),
  );
  return { costs: [cost], trades: trades.sort() };
}
