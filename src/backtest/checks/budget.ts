// The reruns for delay and ambiguous bars are whole. In a large backtest, those for look-ahead and warm-up share one more pass.
import { firstFrom } from "../../core/first-from.ts";
import type { Bars } from "../../data/bar-types.ts";
import { withAllRows } from "../engine/bar-cursor.ts";
import type { BacktestRecord } from "../backtest-record.ts";

/** Up to so many candles, all reruns together are short. */
export const UNBUDGETED_CANDLES_MAX = 100_000;
/** For each series, on average. A count is then too high by 0.4% of all candles at most. */
const SAMPLES = 512;

/** Ends the finding of a check that was cut down. */
export const BUDGET_ADVICE = "that saves time on this much data, and --check covers more";

export interface Period {
  /** By default the backtest's own. */
  readonly fromMs?: number;
  readonly toMs: number;
}

/** @returns undefined for small backtests, swarms, trades and order books */
export function budgetOf(record: BacktestRecord, given: readonly Bars[]): CandleBudget | undefined {
  const { history, members, hasTicks } = record;
  if (members !== undefined || hasTicks) return undefined;
  const traded = new Set(record.instruments.map(({ symbol }) => symbol));
  const watched = new Set(history.watched);
  const series = given.filter(({ symbol, role }) => watched.has(symbol) || (role === undefined && traded.has(symbol)));
  const candles = sumOf(series, ({ count }) => count);
  if (candles <= UNBUDGETED_CANDLES_MAX || series.some(({ kind }) => kind !== "candles")) return undefined;
  return new CandleBudget(series, record.barMs, history);
}

/** Tells beforehand how many candles a rerun plays at most, with the history before its start, and how many are left. */
export class CandleBudget {
  /** The candles of the backtest itself, with those of a warm-up before `--from`. */
  readonly pass: number;
  /** The most that one bar of each market holds. */
  readonly candlesPerClose: number;
  /** The opening of every `#step`th candle of each series, in order. */
  readonly #samplesMs: Float64Array;
  readonly #step: number;
  /** By how much the samples can miss a count. */
  readonly #error: number;
  readonly #beforePeriod: number;
  readonly #historyMax: number;
  #spent = 0;

  constructor(series: readonly Bars[], barMs: number, history: BacktestRecord["history"]) {
    const candlesPerBar = ({ intervalMs }: Bars): number => Math.ceil(barMs / (intervalMs || barMs));
    const candles = sumOf(series, ({ count }) => count);
    this.candlesPerClose = sumOf(series, candlesPerBar);
    this.#step = Math.ceil(candles / (SAMPLES * series.length));
    this.#error = (this.#step - 1) * series.length;
    this.#samplesMs = Float64Array.from(series.flatMap((bars) => samplesOf(bars, this.#step))).sort();
    this.#beforePeriod = sumOf(series, (bars) =>
      Math.min(candlesBeforePeriod(bars), history.warmUpBars * candlesPerBar(bars)),
    );
    this.#historyMax = history.loadedBars * this.candlesPerClose;
    this.pass = this.#beforePeriod + candles;
  }

  get left(): number {
    return this.pass - this.#spent;
  }

  costOf({ fromMs = -Infinity, toMs }: Period): number {
    const played = this.#sampledBefore(toMs) - this.#sampledBefore(fromMs) + this.#error;
    return Math.min(this.pass, this.historyBefore(fromMs) + played);
  }

  spend(period: Period): void {
    this.#spent += this.costOf(period);
  }

  /** The candles that a rerun from this time loads first. Of those before `--from`, only the warm-up counts. */
  historyBefore(fromMs: number): number {
    return Math.min(this.#historyMax, this.#beforePeriod + this.#sampledBefore(fromMs));
  }

  /** The latest end of a rerun that plays at most so many candles after its history. */
  endAfter(fromMs: number, candles: number): number {
    const samples = Math.max(0, Math.floor((candles - this.#error) / this.#step));
    return this.#samplesMs.at(firstFrom(this.#samplesMs, fromMs) + samples) ?? Infinity;
  }

  /** Never fewer than there are. */
  #sampledBefore(timeMs: number): number {
    return firstFrom(this.#samplesMs, timeMs) * this.#step;
  }
}

function samplesOf(bars: Bars, step: number): number[] {
  const samplesMs: number[] = [];
  let row = 0;
  for (const { openMs } of bars.chunks()) {
    for (; row < openMs.length; row += step) samplesMs.push(openMs[row]);
    row -= openMs.length;
  }
  return samplesMs;
}

function candlesBeforePeriod(bars: Bars): number {
  let candles = 0;
  for (const { openMs } of withAllRows(bars).chunks()) {
    const earlier = firstFrom(openMs, bars.firstMs);
    candles += earlier;
    if (earlier < openMs.length) break;
  }
  return candles;
}

function sumOf(series: readonly Bars[], count: (bars: Bars) => number): number {
  return series.reduce((sum, bars) => sum + count(bars), 0);
}
