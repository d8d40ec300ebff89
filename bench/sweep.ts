import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert } from "../src/core/assert.ts";
import { settingsOf } from "../src/backtest/settings.ts";
import { HOUR_MS } from "../src/data/time/bar-time.ts";
import { openBars } from "../src/data/bars.ts";
import { judgeSweep } from "../src/backtest/sweep/judge-sweep.ts";
import { runSweep } from "../src/backtest/sweep/run-sweep.ts";
import { parseSpace } from "../src/backtest/sweep/space.ts";
import { sweepPage } from "../src/backtest/sweep/sweep-page.ts";
import { writeCandles } from "./backtest/candles.ts";
import type { BenchRow } from "./row.ts";

/** A grid of 1,000 runs on two threads, from the CSV file to the report, and then again from the cache. */
export async function benchSweep(): Promise<BenchRow[]> {
  const runs = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const data = writeCandles(join(runs, "hours.csv"), { count: 6 * 365 * 24, intervalMs: HOUR_MS });
    const [fresh, cached] = [await measure({ data, runs }), await measure({ data, runs })];
    const bench = "sweep";
    return [
      { bench, case: "1,000 runs over six years of hours", value: fresh.seconds, unit: "s", target: "<= 60 s" },
      {
        bench,
        case: "the same, all threads",
        value: fresh.cpuSeconds,
        unit: "CPU s",
        ratio: fresh.cpuSeconds / fresh.seconds,
        against: "the elapsed time",
      },
      {
        bench,
        case: "again from the cache",
        value: cached.seconds,
        unit: "s",
        ratio: fresh.seconds / cached.seconds,
        against: "the first time",
      },
    ];
  } finally {
    rmSync(runs, { recursive: true });
  }
}

async function measure({
  data,
  runs,
}: Record<"data" | "runs", string>): Promise<Record<"seconds" | "cpuSeconds", number>> {
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  const agentPath = join(import.meta.dirname, "../examples/ema-cross.ts");
  const inputs = {
    agentPath,
    name: "ema-cross",
    bars: (await openBars(data)).source,
    sha256: "",
    funding: undefined,
    settings: settingsOf({ cash: 1e6 }),
  };
  const space = parseSpace({ vary: ["fast=5..44", "slow=50..290:10"], where: [] });
  const sweep = await runSweep({
    inputs,
    space,
    search: "grid",
    trials: 0,
    seeds: 1,
    objective: "sharpe",
    workers: 2,
    runs,
    cache: true,
  });
  assert(sweep.variants.filter((variant) => variant.performance.trades > 0).length === 1_000, "every variant trades");
  sweepPage(judgeSweep(sweep), "");
  const { user, system } = process.cpuUsage(startCpu);
  return { seconds: (performance.now() - startMs) / 1e3, cpuSeconds: (user + system) / 1e6 };
}
