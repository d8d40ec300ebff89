import { ok } from "node:assert";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Performance } from "../../src/results/performance/performance.ts";
import { type BenchRow, median, spreadOf } from "../row.ts";
import { writeCandles } from "./candles.ts";
import { CHECKOUT, costOf, timed } from "./command-cost.ts";

const FILES = join(CHECKOUT, "test/freqtrade");
const COINS = ["ADA", "BTC", "ETH", "LINK", "SOL", "XRP"];
const STRATEGIES = { TimedExit: "custom_exit", StopAtLows: "custom_stoploss", AddsAndTrims: "additions" };
const PRICING = { price_side: "other", use_order_book: true };
const CONFIG = {
  timeframe: "5m",
  stake_currency: "USDT",
  stake_amount: 1_000,
  dry_run: true,
  dry_run_wallet: 100_000,
  fee: 0.001,
  dataformat_ohlcv: "json",
  entry_pricing: PRICING,
  exit_pricing: PRICING,
  pairlists: [{ method: "StaticPairList" }],
  exchange: { name: "binance", pair_whitelist: COINS.map((coin) => `${coin}/USDT`) },
};

interface Run {
  readonly seconds: number;
  readonly trades: number;
}

/** Whole backtests of files with callbacks, in turns with the Freqtrade whose Python TRADESWARM_TEST_FREQTRADE names. */
export function benchFreqtrade(say: (text: string) => void, { candles = 50_000, turns = 3 } = {}): BenchRow[] {
  const python = process.env.TRADESWARM_TEST_FREQTRADE;
  if (python === undefined) say("skipped Freqtrade: TRADESWARM_TEST_FREQTRADE names no Python that has it");
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    layOut(folder, candles);
    return Object.entries(STRATEGIES).map(([name, feature]) => {
      const pairs = Array.from({ length: turns }, () => {
        const ours = ownRun(folder, name);
        const theirs = python === undefined ? undefined : freqtradeRun(python, folder, name);
        const isAlike = theirs === undefined || Math.abs(ours.trades / theirs.trades - 1) < 0.02;
        ok(isAlike, `${name} makes ${ours.trades} trades, but ${theirs?.trades} in Freqtrade`);
        return { ours: ours.seconds, theirs: theirs?.seconds ?? NaN };
      });
      const spread = spreadOf(pairs.map(({ ours }) => ours));
      const peer = median(pairs.map(({ theirs }) => theirs));
      return {
        bench: "beside Freqtrade",
        case: `${feature}, six pairs of ${candles.toLocaleString("en-US")} candles`,
        ...spread,
        unit: "CPU s",
        target: ">= 2 x",
        ...(peer > 0 && { ratio: peer / spread.value, against: `Freqtrade (${peer.toFixed(1)})` }),
      };
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function layOut(folder: string, count: number): void {
  mkdirSync(join(folder, "user_data/data/binance"), { recursive: true });
  writeFileSync(join(folder, "config.json"), JSON.stringify(CONFIG));
  for (const [seed, coin] of COINS.entries()) {
    const text = readFileSync(writeCandles(join(folder, "walk.csv"), { count, intervalMs: 300_000, seed }), "utf8");
    const rows = text.trim().split("\n").slice(1);
    writeFileSync(join(folder, `user_data/data/binance/${coin}_USDT-5m.json`), `[[${rows.join("],[")}]]`);
  }
}

function ownRun(folder: string, name: string): Run {
  const inputs = ["--config", join(folder, "config.json"), "--data", join(folder, "user_data/data/binance")];
  // A new folder has no cached runs.
  const rest = ["--runs", mkdtempSync(join(folder, "runs-")), "--no-check", "--json", "-q"];
  const { seconds, output } = costOf(["backtest", join(FILES, `${name}.py`), ...inputs, ...rest]);
  return { seconds, trades: (JSON.parse(output) as { performance: Performance }).performance.trades };
}

function freqtradeRun(python: string, folder: string, name: string): Run {
  const program = ["env", "-C", folder, python, "-B", join(FILES, "real_backtest.py"), "backtesting"];
  const options = ["--config", "config.json", "--strategy", name, "--strategy-path", FILES, "--cache", "none"];
  const { seconds, output } = timed(["sh", "-c", '"$@" 2>&1', "sh", ...program, ...options]);
  return { seconds, trades: Number(/Total\/Daily Avg Trades\D+(\d+)/.exec(output)?.[1]) };
}
