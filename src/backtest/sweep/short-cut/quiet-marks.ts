import { MARK_NUMBERS, type TrackRecorder } from "../../../results/performance/track-recorder.ts";
import type { Sleeve } from "../../engine/sleeve.ts";
import type { PeriodRows } from "./period-rows.ts";

const WAITING_MAX = 256;
/** The marks that wait to be recorded together. No lead price is known. */
const WAITING = new Float64Array(MARK_NUMBERS * WAITING_MAX).fill(NaN);

/**
 * Gives the record the closes of rows without a fill. Where a day reaches no new peak, only its worst close and its last
 * can change its figures or a drawdown, so the others are left out.
 */
export class QuietMarks {
  /** Whether the equity has been 0 or less. */
  isRuined = false;
  readonly #rows: PeriodRows;
  readonly #sleeve: Sleeve;
  readonly #recorder: TrackRecorder;
  #waiting = 0;
  /** Of the equity, with the marks that wait. */
  #peak = NaN;

  constructor(rows: PeriodRows, sleeve: Sleeve, recorder: TrackRecorder) {
    this.#rows = rows;
    this.#sleeve = sleeve;
    this.#recorder = recorder;
  }

  /** Marks the rows from `first` to before `end`. */
  add(first: number, end: number): void {
    const { account } = this.#sleeve.desk;
    const direction = Math.sign(account.lots + account.dustLots);
    this.#peak = this.#recorder.peak;
    for (let row = first; row < end;) {
      const last = Math.min(end - 1, this.#rows.lastOfDay[row]);
      if (direction !== 0 && row < last) this.#markBefore(row, last, direction);
      this.#mark(last);
      row = last + 1;
    }
    this.#record();
  }

  /** For the rows of one day, without the last. @param direction 1 if the equity rises with the price, and otherwise -1 */
  #markBefore(first: number, last: number, direction: number): void {
    const { close, lastOfDay, highestOfDay, lowestOfDay } = this.#rows;
    let highest = highestOfDay[first];
    let lowest = lowestOfDay[first];
    if (last < lastOfDay[first]) {
      highest = lowest = first;
      for (let row = first + 1; row < last; row++) {
        if (close[row] > close[highest]) highest = row;
        if (close[row] < close[lowest]) lowest = row;
      }
    }
    if (this.#equityAt(direction > 0 ? highest : lowest) < this.#peak) this.#mark(direction > 0 ? lowest : highest);
    else for (let row = first; row < last; row++) this.#mark(row);
  }

  #equityAt(row: number): number {
    const { books, desk } = this.#sleeve;
    return books.equityAt(desk.ticker.ticksOf(this.#rows.close[row]));
  }

  #mark(row: number): void {
    const equity = this.#equityAt(row);
    if (equity <= 0) this.isRuined = true;
    if (equity > this.#peak) this.#peak = equity;
    const at = MARK_NUMBERS * this.#waiting++;
    WAITING[at] = this.#rows.closeMs[row];
    WAITING[at + 1] = equity;
    WAITING[at + 2] = this.#rows.close[row];
    if (this.#waiting === WAITING_MAX) this.#record();
  }

  #record(): void {
    this.#recorder.markEach(WAITING, this.#waiting);
    this.#waiting = 0;
  }
}
