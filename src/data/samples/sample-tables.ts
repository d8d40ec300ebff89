// The samples are made anew at each use, with arithmetic that is the same on every machine. A stored run holds the hash of
// their text, so any change to it would keep the runs on them from replaying.
import { DAY_MS, HOUR_MS, isInMonths, startOfBar } from "../../core/bar-interval.ts";
import { decimalGrid } from "../../core/decimal.ts";
import { exp } from "../../core/portable-math.ts";
import { RandomStream } from "../../core/random.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import { instrumentOf } from "../../world/scenario/practice-market.ts";
import type { BarOptions } from "../bar-types.ts";
import { MADE_UP_COLUMN, type MadeUp } from "./made-up.ts";
import { type Sample, SAMPLE_SYMBOL } from "./sample-names.ts";

const START_MS = Date.UTC(2021, 0);
const END_MS = Date.UTC(2024, 0);
/** Three years of hours. A sample of shorter candles has as many, and so begins later. */
const STEPS = (END_MS - START_MS) / HOUR_MS;
const HOURLY_VOLATILITY = 0.005;
/** The planted pattern: in each hour, the price takes back this share of its move over the time before. */
const PATTERN = { shareAnHour: 0.06, lookBackMs: 12 * HOUR_MS };
const SAMPLE_PRICE = 10_000;
const TURNOVER_A_MS = 2;
const ORIGINS: Readonly<Record<Sample, MadeUp>> = {
  "sample:pattern": "planted pattern",
  "sample:random": "random walk",
};
/** Made-up funding swings around Binance's usual rate, far enough to turn negative. */
const FUNDING = { everyMs: 8 * HOUR_MS, mean: 0.0001, swing: 0.0002, cycleMs: 120 * DAY_MS };

/** A sample as CSV: its candles or its funding rates, of the markets and for the bars that the options ask for. */
export function sampleTable(sample: Sample, options: BarOptions, seed = 1): string {
  const symbols =
    options.symbol === undefined ? (options.symbols ?? options.sample?.symbols ?? [SAMPLE_SYMBOL]) : [options.symbol];
  if (options.wantsRates === true)
    return `time,symbol,funding_rate,${MADE_UP_COLUMN}\n${symbols.map((symbol) => rateRows(symbol)).join("")}`;
  const rowMs = rowMsFor(options.sample?.intervalsMs ?? [options.wantedIntervalMs ?? HOUR_MS]);
  const rows = symbols.map((symbol) => candleRows(sample, { symbol, rowMs, seed }));
  return `time,symbol,open,high,low,close,volume,${MADE_UP_COLUMN}\n${rows.join("")}`;
}

/** Days if they make all of these bars, else hours, else the longest part of an hour that does. */
function rowMsFor(intervalsMs: readonly number[]): number {
  const fixedMs = intervalsMs.filter((ms) => !isInMonths(ms));
  if (fixedMs.every((ms) => ms % DAY_MS === 0)) return DAY_MS;
  const divisorOf = (a: number, b: number): number => (b === 0 ? a : divisorOf(b, a % b));
  return fixedMs.reduce((divisor, ms) => divisorOf(divisor, ms), HOUR_MS);
}

/** Daily candles are merged from the hourly ones. Both samples have the same random moves, half of whose variance all markets share. */
function candleRows(sample: Sample, { symbol, rowMs, seed }: { symbol: string; rowMs: number; seed: number }): string {
  const stepMs = Math.min(rowMs, HOUR_MS);
  const sigma = HOURLY_VOLATILITY * Math.sqrt(stepMs / HOUR_MS);
  const pull = sample === "sample:pattern" ? (PATTERN.shareAnHour * stepMs) / HOUR_MS : 0;
  const lookBackSteps = PATTERN.lookBackMs / stepMs;
  const common = RandomStream.named(seed, "sample", "all markets");
  const own = RandomStream.named(seed, "sample", pairKey(symbol));
  const { referencePrice, tick, lot } = instrumentOf(symbol, symbol === SAMPLE_SYMBOL ? SAMPLE_PRICE : undefined);
  const [priceDecimals, qtyDecimals] = [decimalGrid(tick).scale, decimalGrid(lot).scale];
  const priceText = (log: number): string => (referencePrice * exp(log)).toFixed(priceDecimals);
  const logs = new Float64Array(STEPS + 1);
  const stepsARow = rowMs / stepMs;
  const rows: string[] = [];
  for (let first = 0; first < STEPS; first += stepsARow) {
    let [high, low, turnover] = [-Infinity, Infinity, 0];
    for (let step = first; step < first + stepsARow; step++) {
      const shock = sigma * Math.SQRT1_2 * (common.normal(0, 1) + own.normal(0, 1));
      const move = shock - pull * (logs[step] - logs[Math.max(0, step - lookBackSteps)]);
      logs[step + 1] = logs[step] + move;
      // The extremes of a Brownian bridge between the step's two ends.
      const reach = (): number => Math.sqrt(move * move + 2 * sigma * sigma * own.exponential(1)) / 2;
      high = Math.max(high, logs[step] + move / 2 + reach());
      low = Math.min(low, logs[step] + move / 2 - reach());
      turnover += stepMs * TURNOVER_A_MS * (0.5 + own.uniform());
    }
    const close = logs[first + stepsARow];
    const prices = [logs[first], high, low, close].map((log) => priceText(log));
    const volume = (turnover / (referencePrice * exp(close))).toFixed(qtyDecimals);
    const time = new Date(END_MS - (STEPS - first) * stepMs).toISOString();
    rows.push(`${time},${symbol},${prices.join(",")},${volume},${ORIGINS[sample]}\n`);
  }
  return rows.join("");
}

/** A rate that rises and falls in straight lines. */
function rateRows(symbol: string): string {
  const { everyMs, mean, swing, cycleMs } = FUNDING;
  const rows: string[] = [];
  for (let timeMs = startOfBar(START_MS, everyMs); timeMs <= END_MS; timeMs += everyMs) {
    const phase = ((timeMs - START_MS) % cycleMs) / cycleMs;
    const rate = mean + swing * (1 - 4 * Math.abs(phase - 0.5));
    rows.push(`${new Date(timeMs).toISOString()},${symbol},${rate.toFixed(8)},yes\n`);
  }
  return rows.join("");
}
