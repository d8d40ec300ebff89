import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import { fileOf, HEADER } from "./files.ts";

export const HOUR_MS = 3_600_000;
/** Monday, 1 January 2024. */
export const NEW_YEAR_MS = Date.UTC(2024, 0, 1);

export type Options = Partial<Parameters<typeof backtest>[0]>;
export type Result = Awaited<ReturnType<typeof backtest>>;

export function timesMs(count: number, stepMs: number): number[] {
  return Array.from({ length: count }, (_, at) => NEW_YEAR_MS + at * stepMs);
}

export function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

export function csv(header: string, rows: readonly unknown[]): string {
  return [header, ...rows].join("\n");
}

/** Ten days of hours at a price of 100. */
export const FLAT_CANDLES = csv(
  HEADER,
  timesMs(240, HOUR_MS).map((ms) => [ms, 100, 100, 100, 100, 1e6]),
);

/** Trades this much of each market in the second hour, and holds it. */
export function holder(qty: number): ReturnType<typeof defineAgent> {
  return defineAgent(({ markets }) => {
    let isDone = false;
    return {
      onBars(agent) {
        for (const market of isDone ? [] : markets) agent[qty > 0 ? "buy" : "sell"](market, { qty: Math.abs(qty) });
        isDone = true;
      },
    };
  });
}

/** Holds 10 of BTCUSDT through the flat candles, unless the options say otherwise. */
export function run(options: Options): Promise<Result> {
  const data = options.data ?? fileOf(FLAT_CANDLES, "BTCUSDT.csv");
  const bars = typeof options.strategy === "string" ? {} : { bars: {} };
  return backtest({ strategy: holder(10), ...bars, check: false, fee: 0, slippage: 0, ...options, data });
}

/** The findings on the data and on funding, each after its severity. */
export function said({ findings }: Result): string {
  return findings
    .filter(({ check }) => ["data", "reading", "funding", "delistings", "hedges"].includes(check))
    .map(({ severity, sentence }) => `${severity}: ${sentence}`)
    .join("\n");
}

export const CLEAN = "passed: The data has no gaps, duplicates or impossible bars.";
