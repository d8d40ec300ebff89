import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TradeList } from "../../src/runs/dashboard/trades/trade-views.ts";
import { DashboardClient } from "../../src/testing/dashboard-client.ts";
import { LAUNCHER } from "../desk-processes.ts";
import { type BenchRow, spreadOf } from "../row.ts";
import { writeCandles, writeShares } from "./candles.ts";
import { CHECKOUT } from "./command-cost.ts";

const TURNS = 5;
const STEPS = { verdict: "<= 1000", "list of trades": undefined, "a trade's chart": "<= 200" } as const;

type Times = Record<keyof typeof STEPS, number>;

const example = (file: string): string => join(CHECKOUT, "examples/strategies", file);

function onMinutes(count: number): (folder: string) => string[] {
  return (folder) => {
    const data = writeCandles(join(folder, "minutes.csv"), { count, intervalMs: 60_000 });
    return [example("dip.ts"), "--interval", "1m", "--fee", "0", "--set", "size=1%", "--cash", "1e6", "--data", data];
  };
}

/** Each writes its data into a folder, and gives the arguments of its backtest. */
const JOBS: Readonly<Record<string, (folder: string) => string[]>> = {
  "30,000 minutes": onMinutes(30_000),
  "300,000 minutes": onMinutes(300_000),
  "3,000,000 minutes": onMinutes(3_000_000),
  "500 shares, ten years": (folder) => {
    const data = writeShares(join(folder, "shares"), { count: 500, days: 2_520 });
    return [example("rotation.ts"), "--set", "top=20", "--cash", "1e6", "--data", data];
  },
};

/** How long `dashboard RUN` takes by the clock: from the command to its verdict, and then for the list and the first chart. */
export async function benchOpening(say: (text: string) => void): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const [name, prepare] of Object.entries(JOBS)) {
    const runs = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
    try {
      execFileSync(process.execPath, [LAUNCHER, "backtest", ...prepare(runs), "--no-check", "--runs", runs, "-q"]);
      const turns: Times[] = [];
      for (let turn = 0; turn < TURNS; turn++) turns.push(await timesOf(runs));
      for (const [step, target] of Object.entries(STEPS)) {
        const spread = spreadOf(turns.map((times) => times[step as keyof Times]));
        rows.push({
          bench: "opening a backtest",
          case: `${name}: ${step}`,
          ...spread,
          unit: "ms",
          ...(target && { target }),
        });
      }
      say(`${name}: the verdict after ${rows.at(-3)?.value.toFixed(0)} ms`);
    } finally {
      rmSync(runs, { recursive: true });
    }
  }
  return rows;
}

async function timesOf(runs: string): Promise<Times> {
  let sinceMs = performance.now();
  const lap = (): number => -sinceMs + (sinceMs = performance.now());
  const child = spawn(process.execPath, [LAUNCHER, "dashboard", join(runs, "latest"), "--runs", runs, "--port", "0"]);
  try {
    const [url] = (await once(createInterface(child.stdout), "line")) as [string];
    const client = new DashboardClient(url);
    // The page needs the run's state before it asks for anything else.
    await client.until(() => true);
    await client.get("/api/summary");
    const verdict = lap();
    const { trades } = await client.get<TradeList>("/api/trades");
    const list = lap();
    await client.get(`/api/trade?key=${encodeURIComponent(trades[trades.length >> 1].key)}`);
    return { verdict, "list of trades": list, "a trade's chart": lap() };
  } finally {
    child.kill();
    await once(child, "close");
  }
}
