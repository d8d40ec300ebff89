import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { firstFrom } from "../../core/first-from.ts";
import { withAllRows } from "../engine/bar-cursor.ts";
import { adjustmentOf, type MarketTerms } from "../instruments/market-terms.ts";
import type { BarChunk, Bars } from "../../data/bar-types.ts";

/** Prices that reach zero are lifted by this many times the largest, so that their ratios behave like differences. */
const LIFT_FACTOR = 10;
const COLUMNS = ["openMs", "open", "high", "low", "close", "volume"] as const;

const known = new WeakMap<MarketTerms, RealSeries>();

/** One instrument's candles up to the end of the period, read as moves. Each move is a factor, such as 1.01. */
export class RealSeries {
  readonly terms: MarketTerms;
  readonly rows: BarChunk;
  readonly count: number;
  /** Added to prices before one is divided by another. */
  readonly lift: number;
  /** From the last close to each opening, without what a split, a dividend or a roll explains. */
  readonly gaps: Float64Array;

  /** All histories of a thread share the answer. */
  static of(terms: MarketTerms): RealSeries {
    const series = known.get(terms) ?? new RealSeries(terms);
    known.set(terms, series);
    return series;
  }

  private constructor(terms: MarketTerms) {
    this.terms = terms;
    this.rows = rowsOf(terms.bars);
    this.count = this.rows.openMs.length;
    this.lift = terms.survey.reachesZero ? LIFT_FACTOR * Math.max(1, terms.survey.highest) : 0;
    this.gaps = gapsOf(this.rows, terms, this.lift);
  }

  /** The first row that opens at this time or later; `count` if there is none. */
  rowFrom(timeMs: number): number {
    return firstFrom(this.rows.openMs, timeMs);
  }

  /** From the opening to the close. */
  bodyOf(row: number): number {
    return (this.rows.close[row] + this.lift) / (this.rows.open[row] + this.lift);
  }

  /** From the top of the body up to the high. */
  upperWickOf(row: number): number {
    const { open, high, close } = this.rows;
    return (high[row] + this.lift) / (Math.max(open[row], close[row]) + this.lift);
  }

  /** From the low up to the bottom of the body. */
  lowerWickOf(row: number): number {
    const { open, low, close } = this.rows;
    return (Math.min(open[row], close[row]) + this.lift) / (low[row] + this.lift);
  }

  /** What a holder has gained since the last close, as a fraction. */
  returnOf(row: number): number {
    const lifted = this.gaps[row] * this.bodyOf(row) - 1;
    if (this.lift === 0) return lifted;
    // Near zero a price has no sensible per cent, so changes count against the largest.
    return (lifted * (this.rows.open[row] + this.lift)) / this.terms.survey.highest;
  }

  /** The money that has changed hands. */
  turnoverOf(row: number): number {
    return this.rows.volume[row] * (this.rows.close[row] + this.lift);
  }

  /** Room for so many rows, of which the first `kept` are the real ones. */
  roomFor(count: number, kept: number): BarChunk {
    const room = emptyRows(count);
    for (const name of COLUMNS) room[name].set(this.rows[name].subarray(0, kept));
    return room;
  }
}

/** Added to their openings, it puts the daily rows of one date into that date in UTC, wherever in the world they open. */
export function dateLeadMs(rowMs: number): number {
  return rowMs >= DAY_MS ? 14 * HOUR_MS : 0;
}

/** The length of the longest rows that are traded. */
export function longestRowMs(all: readonly RealSeries[]): number {
  return Math.max(...all.map(({ terms: { bars } }) => (bars.role === undefined ? bars.intervalMs : 0)));
}

export function rowsFrom({ openMs, open, high, low, close, volume }: BarChunk, first: number): BarChunk {
  return {
    openMs: openMs.subarray(first),
    open: open.subarray(first),
    high: high.subarray(first),
    low: low.subarray(first),
    close: close.subarray(first),
    volume: volume.subarray(first),
  };
}

function emptyRows(count: number): BarChunk {
  const column = (): Float64Array => new Float64Array(count);
  return { openMs: column(), open: column(), high: column(), low: column(), close: column(), volume: column() };
}

function rowsOf(bars: Bars): BarChunk {
  const all = withAllRows(bars);
  let count = 0;
  for (const { openMs } of all.chunks()) count += firstFrom(openMs, bars.lastMs + 1);
  const rows = emptyRows(count);
  let filled = 0;
  for (const chunk of all.chunks()) {
    const taken = Math.min(chunk.openMs.length, count - filled);
    for (const name of COLUMNS) rows[name].set(chunk[name].subarray(0, taken), filled);
    filled += taken;
  }
  return rows;
}

function gapsOf({ openMs, open, close }: BarChunk, { actions }: MarketTerms, lift: number): Float64Array {
  const gaps = new Float64Array(openMs.length).fill(1);
  let applied = actions.filter(({ timeMs }) => timeMs <= openMs[0]).length;
  for (let row = 1; row < gaps.length; row++) {
    let lastClose = close[row - 1];
    for (; applied < actions.length && actions[applied].timeMs <= openMs[row]; applied++) {
      const { factor, shift } = adjustmentOf(actions[applied], lastClose);
      lastClose = lastClose * factor + shift;
    }
    gaps[row] = (open[row] + lift) / (lastClose + lift);
  }
  return gaps;
}
