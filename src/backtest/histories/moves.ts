import type { RealSeries } from "./real-series.ts";

/** The numbers of one candle, before it has prices. The four moves are the factors of `RealSeries`. */
export const MoveSlot = { openMs: 0, gap: 1, body: 2, upperWick: 3, lowerWick: 4, turnover: 5 } as const;
export const MOVE_SLOTS = 6;

/** The course of one instrument in another history: its real rows up to a time, and then these candles. */
export class Moves {
  readonly real: RealSeries;
  /** How many real rows come first. The very first always stays, because it sets the price. */
  readonly kept: number;
  count = 0;
  numbers: Float64Array;
  /** The opening of the last row so far. */
  lastMs: number;

  constructor(real: RealSeries, fromMs: number) {
    this.real = real;
    this.kept = Math.max(1, real.rowFrom(fromMs));
    this.lastMs = real.rows.openMs[this.kept - 1];
    this.numbers = new Float64Array(MOVE_SLOTS * (real.count - this.kept + 1));
  }

  /** Adds a real candle at another time. @returns its place in `numbers` */
  addRow(openMs: number, source: RealSeries, row: number): number {
    const at = this.#append(openMs);
    const { numbers } = this;
    numbers[at + MoveSlot.gap] = source.gaps[row];
    numbers[at + MoveSlot.body] = source.bodyOf(row);
    numbers[at + MoveSlot.upperWick] = source.upperWickOf(row);
    numbers[at + MoveSlot.lowerWick] = source.lowerWickOf(row);
    numbers[at + MoveSlot.turnover] = source.turnoverOf(row);
    return at;
  }

  /** Adds a candle with one price, and the turnover that the market really had then. */
  addStill(openMs: number, gap = 1): void {
    const at = this.#append(openMs);
    const { numbers, real } = this;
    numbers.fill(1, at + MoveSlot.body, at + MoveSlot.turnover);
    numbers[at + MoveSlot.gap] = gap;
    numbers[at + MoveSlot.turnover] = real.turnoverOf(Math.min(real.rowFrom(openMs), real.count - 1));
  }

  #append(openMs: number): number {
    const at = MOVE_SLOTS * this.count++;
    if (at === this.numbers.length) {
      const larger = new Float64Array(2 * at);
      larger.set(this.numbers);
      this.numbers = larger;
    }
    this.numbers[at + MoveSlot.openMs] = openMs;
    this.lastMs = openMs;
    return at;
  }
}
