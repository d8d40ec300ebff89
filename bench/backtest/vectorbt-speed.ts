import { ok } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Performance } from "../../src/results/performance/performance.ts";
import { type BenchRow, median, spreadOf } from "../row.ts";
import { writeShares } from "./candles.ts";
import { type Cost, costOf } from "./command-cost.ts";
import { python } from "./peers.ts";
import { CASH } from "./random-trades.ts";
import { SINGLE_RUN } from "./single-run.ts";

const AGENT = join(import.meta.dirname, "sma-cross.ts");
const DAYS = 2_520;
const bench = "beside vectorbt";

export interface Variant {
  readonly parameters?: { readonly fast?: number; readonly slow?: number };
  readonly performance: Performance;
}

/** Once it is imported and compiled. */
interface VectorbtCost extends Cost {
  /** With its import, and with compiling what numba has not cached. */
  readonly whole: Omit<Cost, "mib">;
}

interface Job {
  readonly name: string;
  readonly data: string;
  readonly args: readonly string[];
  /** How many times as fast as vectorbt it aims to be. */
  readonly target: string;
}

/** Whole commands, from their start to their report, in turns with vectorbt once it is imported and compiled. */
export function benchVectorbt(say: (text: string) => void, { symbols = 500, turns = 5 } = {}): BenchRow[] {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const [few, many] = [symbols / 10, symbols].map((count) => ({
      name: `${count} files of 2,520 days`,
      data: writeShares(join(folder, `shares-${count}`), { count, days: DAYS }),
      args: ["backtest", AGENT, ...SINGLE_RUN],
      target: ">= 0.5 x",
    }));
    // The first start fills the compile cache.
    const tenth = median(Array.from({ length: turns + 1 }, () => ownRun(few).seconds).slice(1));
    const rows = jobRows(many, turns);
    if (rows[0].ratio === undefined) say("skipped vectorbt: it is not installed");
    const growth = {
      bench,
      case: "ten times the files",
      value: rows[0].value / tenth,
      unit: "times the CPU",
      target: "<= 12",
    };
    return [{ bench, case: few.name, value: tenth, unit: "CPU s" }, growth, ...rows];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function jobRows(job: Job, turns: number): BenchRow[] {
  const pairs = Array.from({ length: turns }, () => {
    const ours = ownRun(job);
    return { ours, theirs: vectorbtRun(job.data, ours.variants) };
  });
  const row = (field: keyof Cost, unit: string): BenchRow => {
    const { value, range } = spreadOf(pairs.map(({ ours }) => ours[field]));
    const peer = median(pairs.map(({ theirs }) => theirs?.[field] ?? NaN));
    return {
      bench,
      case: job.name,
      value,
      range,
      unit,
      ...(peer > 0 && { ratio: peer / value, against: `vectorbt (${peer.toFixed(1)})` }),
    };
  };
  const times = (unit: string, ratioOf: (ours: Cost, theirs: VectorbtCost) => number): BenchRow[] => {
    const ratios = pairs.flatMap(({ ours, theirs }) => (theirs === undefined ? [] : ratioOf(ours, theirs)));
    return ratios.length === 0 ? [] : [{ bench, case: job.name, ...spreadOf(ratios), unit }];
  };
  return [
    { ...row("seconds", "CPU s"), target: job.target },
    row("clockSeconds", "s by the clock"),
    row("mib", "MiB"),
    ...times("times vectorbt once it is compiled", (ours, theirs) => ours.seconds / theirs.seconds),
    ...times("times vectorbt as a whole program", (ours, { whole }) => ours.seconds / whole.seconds),
  ];
}

function ownRun({ args, data }: Job): Cost & { variants: readonly Variant[] } {
  // A new folder has no cached runs.
  const runs = mkdtempSync(join(dirname(data), "runs-"));
  const { output, ...cost } = costOf([
    ...args,
    "--data",
    data,
    "--cash",
    String(CASH),
    "--fee",
    "0.1%",
    "--runs",
    runs,
    "--json",
    "-q",
  ]);
  const json = JSON.parse(output) as Variant & { variants?: Variant[]; failures?: unknown[] };
  ok((json.failures ?? []).length === 0, "some runs failed");
  return { ...cost, variants: json.variants ?? [json] };
}

/** @throws {Error} unless each variant has the same number of trades, and the same fees and profit to the cent */
export function vectorbtRun(data: string, variants: readonly Variant[]): VectorbtCost | undefined {
  const lengths = variants.map(({ parameters: { fast = 20, slow = 50 } = {} }) => [fast, slow]);
  const peer = python(["sma_cross.py", "vectorbt", data], JSON.stringify(lengths)) as
    | (VectorbtCost & { results: number[][] })
    | undefined;
  if (peer === undefined) return undefined;
  for (const [i, { performance }] of variants.entries()) {
    const ours = [performance.trades, performance.fees, (performance.totalReturn ?? NaN) * CASH];
    const isEqual: boolean = ours[0] > 0 && ours.every((value, at) => Math.abs(value - peer.results[i][at]) < 0.01);
    ok(
      isEqual,
      `averages of ${lengths[i].join(" and ")}: trades, fees and profit are ${ours.join(", ")}, but ${peer.results[i].join(", ")} in vectorbt`,
    );
  }
  return peer;
}
