import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { BarChunk, Bars } from "../../data/bar-types.ts";
import { firstFrom } from "../../core/first-from.ts";

/** One candle or trade of the data. Its fields may be getters, so it cannot be spread. */
export interface Row {
  readonly openMs: number;
  readonly closeMs: number;
  readonly open: number;
  readonly high: number;
  readonly low: number;
  readonly close: number;
  /** NaN if unknown. */
  readonly volume: number;
  /** Of a trade's taker: 1 for a purchase, -1 for a sale, and 0 if unknown. */
  readonly side: number;
}

/** A place in a series of bars, and the row there. */
export class BarCursor implements Row {
  chunk!: BarChunk;
  row = -1;
  /** Infinity at the end. */
  openMs = -Infinity;
  closeMs = -Infinity;
  open = NaN;
  high = NaN;
  low = NaN;
  close = NaN;
  volume = NaN;
  side = 0;
  readonly intervalMs: number;
  readonly hasVolume: boolean;
  readonly #chunks: Iterator<BarChunk>;
  #rows = 0;

  constructor(bars: Bars, fromMs: number) {
    this.intervalMs = bars.intervalMs;
    this.hasVolume = bars.hasVolume;
    this.#chunks = bars.chunks(fromMs)[Symbol.iterator]();
    this.next();
    while (this.openMs < fromMs) this.moveTo(firstFrom(this.chunk.openMs, fromMs));
  }

  next(): void {
    this.moveTo(this.row + 1);
  }

  /** @param row of the present chunk; one past its end is the first of the next chunk */
  moveTo(row: number): void {
    for (this.row = row; this.row >= this.#rows; this.row = 0) {
      const next = this.#chunks.next();
      this.openMs = this.closeMs = Infinity;
      if (next.done === true) return;
      this.chunk = next.value;
      this.#rows = this.chunk.openMs.length;
    }
    const { chunk, row: at } = this;
    this.openMs = chunk.openMs[at];
    this.closeMs = closeOfRow(chunk, at, this.intervalMs);
    this.open = chunk.open[at];
    this.high = chunk.high[at];
    this.low = chunk.low[at];
    this.close = chunk.close[at];
    this.volume = this.hasVolume ? chunk.volume[at] : NaN;
    this.side = chunk.side === undefined ? 0 : chunk.side[at];
  }
}

/** A row of the cursor's chunk, as a strategy gets it. */
export function barOfRow({ chunk, intervalMs, hasVolume }: BarCursor, row: number, market: Market): Bar {
  return {
    market,
    openMs: chunk.openMs[row],
    closeMs: closeOfRow(chunk, row, intervalMs),
    open: chunk.open[row],
    high: chunk.high[row],
    low: chunk.low[row],
    close: chunk.close[row],
    volume: hasVolume ? chunk.volume[row] || 0 : 0,
  };
}

/** The same series with its rows from outside of the chosen period. */
export function withAllRows(bars: Bars): Bars {
  return { ...bars, chunks: (fromMs) => bars.allChunks?.(fromMs) ?? bars.chunks(fromMs) };
}

/** Months, and days on which the clocks change, can be shorter than the usual interval. */
export function closeOfRow({ openMs, closeMs }: BarChunk, row: number, intervalMs: number): number {
  if (closeMs !== undefined) return closeMs[row];
  const usualMs = openMs[row] + intervalMs;
  const nextMs = row + 1 < openMs.length ? openMs[row + 1] : Infinity;
  return nextMs < usualMs ? nextMs : usualMs;
}
