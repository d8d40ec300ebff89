// The checks of a long backtest share one budget. It counts rows and not seconds, so that every machine gives the same findings.
import { firstFrom } from "../../core/first-from.ts";
import { namesText } from "../../core/names-text.ts";
import type { Bars } from "../../data/bar-types.ts";
import type { Finding } from "../../model/finding.ts";
import { withAllRows } from "../engine/bar-cursor.ts";
import type { BacktestRecord } from "../backtest-record.ts";

/** A backtest is long if its strategies could be called more often than this, or if it plays more rows than this. */
const SHORT_CALLS_MAX = 30_000;
const SHORT_ROWS_MAX = 100_000;
/** What all checks may cost together, in passes. */
const BUDGET = 0.65;
/** What it costs to load the strategy again and to set up its markets, in passes. */
const START_COST = 0.02;
/** The same for a strategy that reads tables by itself at each start. */
const READER_START_COST = 0.04;
/** What a bar of history costs that no handler gets, against one that is played. */
const LOADED_BAR_COST = 1 / 4;
/** Among so many, a share of the rows is right to a thousandth. */
const SAMPLES = 8_192;

/** Ends the finding of a check that was shortened or left out. */
export const BUDGET_ADVICE = "that saves time on this much data, and --check covers more";

export interface Period {
  /** By default the backtest's own. */
  readonly fromMs?: number;
  readonly toMs: number;
}

/** How the cost of the backtest itself, which is one pass, lies in time. */
interface PassCost {
  /** Rising times, with an equal part of the period's cost after each. */
  readonly samplesMs: ArrayLike<number>;
  /** The share of a warm-up before `--from`. */
  readonly beforePeriod: number;
  /** The most that a later start spends on its history. */
  readonly historyMax: number;
}

/** @returns undefined for a short backtest */
export function budgetOf(record: BacktestRecord, given: readonly Bars[]): RerunBudget | undefined {
  const { history, counts, barMs, bookFrames = 0 } = record;
  if (record.hasTicks) {
    if (counts.bars + bookFrames <= SHORT_CALLS_MAX) return undefined;
    // A later start has to play the books up to its time.
    return new RerunBudget({ samplesMs: record.curve.timeMs, beforePeriod: 0, historyMax: 1 });
  }

  const traded = new Set(record.instruments.map(({ symbol }) => symbol));
  const watched = new Set(history.watched);
  const series = given.filter(({ symbol, role }) => watched.has(symbol) || (role === undefined && traded.has(symbol)));
  const rows = sumOf(series, ({ count }) => count);
  // The members of a swarm play the same rows once each.
  const playedRows = Math.max(rows, counts.bars);
  const calls = (playedRows / rows) * sumOf(series, (bars) => bars.count / rowsPerBar(bars, barMs));
  if (calls <= SHORT_CALLS_MAX && playedRows <= SHORT_ROWS_MAX) return undefined;

  const { warmUpBars, loadedBars } = history;
  const earlier = sumOf(series, (bars) => Math.min(rowsBeforePeriod(bars), warmUpBars * rowsPerBar(bars, barMs)));
  const historyBars = warmUpBars + LOADED_BAR_COST * Math.max(0, loadedBars - warmUpBars);
  const historyRows = historyBars * sumOf(series, (bars) => rowsPerBar(bars, barMs));
  return new RerunBudget({
    samplesMs: samplesOf(series, Math.ceil(rows / SAMPLES)),
    beforePeriod: earlier / (earlier + rows),
    historyMax: historyRows / (earlier + rows),
  });
}

/** Tells beforehand what a rerun costs, and how much is left. Both are in passes. */
export class RerunBudget {
  readonly #pass: PassCost;
  #left = BUDGET;
  #startCost = START_COST;

  constructor(pass: PassCost) {
    this.#pass = pass;
  }

  get left(): number {
    return this.#left;
  }

  spend(cost: number): void {
    this.#left = Math.max(0, this.#left - cost);
  }

  /** From now on each rerun also pays for the tables that the strategy reads. */
  chargeForReading(): void {
    this.#startCost = READER_START_COST;
  }

  costOf({ fromMs = -Infinity, toMs }: Period): number {
    return this.costToStart(fromMs) + this.#costBefore(toMs) - this.#costBefore(fromMs);
  }

  /** What a rerun from this time costs before its first bar. */
  costToStart(fromMs: number): number {
    const { historyMax, beforePeriod } = this.#pass;
    return this.#startCost + Math.min(historyMax, beforePeriod + this.#costBefore(fromMs));
  }

  /** The latest end of a rerun whose own bars cost at most so much. */
  endAfter(fromMs: number, cost: number): number {
    const { samplesMs } = this.#pass;
    const end = firstFrom(samplesMs, fromMs) + Math.max(0, Math.floor(cost / this.#costOfSample));
    return end < samplesMs.length ? samplesMs[end] : Infinity;
  }

  #costBefore(timeMs: number): number {
    return firstFrom(this.#pass.samplesMs, timeMs) * this.#costOfSample;
  }

  get #costOfSample(): number {
    return (1 - this.#pass.beforePeriod) / this.#pass.samplesMs.length;
  }
}

/** A summary does not show the checks that have passed, so this note names those that saw only a part. */
export function shortenedFindings(findings: readonly Finding[]): Finding[] {
  const shortened = findings.filter(({ severity, kind }) => severity === "passed" && kind === "shortened");
  if (shortened.length === 0) return [];
  const names = namesText(shortened.map(({ check }) => check));
  const sentence = `It was checked only in part for ${names}: ${BUDGET_ADVICE}.`;
  return [{ check: "shortened checks", severity: "note", sentence }];
}

/** For trades, the average. */
function rowsPerBar({ kind, intervalMs, count, firstMs, lastMs }: Bars, barMs: number): number {
  if (kind === "candles") return Math.ceil(barMs / (intervalMs || barMs));
  return Math.max(1, count / Math.ceil((lastMs + 1 - firstMs) / barMs));
}

/** The opening of every `step`th row, in order. Each series begins at another row, since many have the same times. */
function samplesOf(series: readonly Bars[], step: number): Float64Array {
  const samplesMs: number[] = [];
  for (const [at, bars] of series.entries()) {
    let row = Math.floor((at * step) / series.length);
    for (const { openMs } of bars.chunks()) {
      for (; row < openMs.length; row += step) samplesMs.push(openMs[row]);
      row -= openMs.length;
    }
  }
  return Float64Array.from(samplesMs).sort();
}

function rowsBeforePeriod(bars: Bars): number {
  let rows = 0;
  for (const { openMs } of withAllRows(bars).chunks()) {
    const earlier = firstFrom(openMs, bars.firstMs);
    rows += earlier;
    if (earlier < openMs.length) break;
  }
  return rows;
}

function sumOf(series: readonly Bars[], count: (bars: Bars) => number): number {
  return series.reduce((sum, bars) => sum + count(bars), 0);
}
