import type { Sleeve } from "../../engine/sleeve.ts";
import type { PeriodRows } from "./period-rows.ts";

/**
 * Gives the record the closes of rows without a fill. Where a day reaches no new peak, only its worst close and its last
 * can change its figures or a drawdown, so the others are left out.
 */
export class QuietMarks {
  /** Whether the equity has been 0 or less. */
  isRuined = false;
  readonly #rows: PeriodRows;
  readonly #sleeve: Sleeve;
  readonly #recorder: { readonly peak: number };

  constructor(rows: PeriodRows, sleeve: Sleeve, recorder: { readonly peak: number }) {
    this.#rows = rows;
    this.#sleeve = sleeve;
    this.#recorder = recorder;
  }

  /** Marks the rows from `first` to before `end`. */
  add(first: number, end: number): void {
    const { account } = this.#sleeve.desk;
    const direction = Math.sign(account.lots + account.dustLots);
    for (let row = first; row < end;) {
      const last = Math.min(end - 1, this.#rows.lastOfDay[row]);
      if (direction !== 0 && row < last) this.#markBefore(row, last, direction);
      this.#mark(last);
      row = last + 1;
    }
  }

  /** For the rows of one day, without the last. @param direction 1 if the equity rises with the price, and otherwise -1 */
  #markBefore(first: number, last: number, direction: number): void {
    const { books, desk } = this.#sleeve;
    const closes = this.#rows.close;
    let best = -Infinity;
    let worst = Infinity;
    for (let row = first; row < last; row++) {
      best = Math.max(best, direction * closes[row]);
      worst = Math.min(worst, direction * closes[row]);
    }
    if (books.equityAt(desk.ticker.ticksOf(direction * best)) < this.#recorder.peak)
      this.#mark(closes.indexOf(direction * worst, first));
    else for (let row = first; row < last; row++) this.#mark(row);
  }

  #mark(row: number): void {
    const { books, desk } = this.#sleeve;
    const { close, closeMs } = this.#rows;
    if (books.mark(closeMs[row], desk.ticker.ticksOf(close[row]), close[row]) <= 0) this.isRuined = true;
  }
}
