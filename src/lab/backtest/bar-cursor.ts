import type { BarChunk, Bars } from "../data/bar-types.ts";

/** A place in a series of bars. */
export class BarCursor {
  chunk!: BarChunk;
  row = -1;
  /** Infinity at the end. */
  openMs = -Infinity;
  closeMs = -Infinity;
  readonly intervalMs: number;
  readonly #chunks: Iterator<BarChunk>;
  #rows = 0;

  constructor(bars: Bars, fromMs: number) {
    this.intervalMs = bars.intervalMs;
    this.#chunks = bars.chunks()[Symbol.iterator]();
    this.next();
    while (this.openMs < fromMs) {
      if (this.chunk.openMs[this.#rows - 1] < fromMs) this.row = this.#rows;
      this.next();
    }
  }

  next(): void {
    for (this.row++; this.row >= this.#rows; this.row = 0) {
      const next = this.#chunks.next();
      this.openMs = this.closeMs = Infinity;
      if (next.done === true) return;
      this.chunk = next.value;
      this.#rows = this.chunk.openMs.length;
    }
    this.openMs = this.chunk.openMs[this.row];
    this.closeMs = closeOfRow(this.chunk, this.row, this.intervalMs);
  }
}

/** Months, and days on which the clocks change, can be shorter than the usual interval. */
export function closeOfRow({ openMs, closeMs }: BarChunk, row: number, intervalMs: number): number {
  if (closeMs !== undefined) return closeMs[row];
  return Math.min(openMs[row] + intervalMs, row + 1 < openMs.length ? openMs[row + 1] : Infinity);
}
