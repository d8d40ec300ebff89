import { DAY_MS } from "../../../core/bar-interval.ts";
import { Calendar } from "../../../core/calendar.ts";
import { spanText } from "../../../core/figure-text.ts";
import { daysOf } from "../../performance/performance.ts";
import type { TrackRecord } from "../../performance/track-record.ts";

const STEPS_MS = [1, 2, 5, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 14_400, 21_600, 43_200]
  .map((seconds) => seconds * 1_000)
  .concat([1, 2, 7, 14].map((days) => days * DAY_MS));
const STEPS_MONTHS = [1, 2, 3, 6, 12, 24, 60, 120, 240];
const TICKS_MAX = 7;

/** Writes a record's times in its time zone, with a precision that suits its length. */
export class ReportClock {
  readonly #record: TrackRecord;
  readonly #calendar: Calendar;

  constructor(record: TrackRecord) {
    this.#record = record;
    this.#calendar = new Calendar(record.calendar);
  }

  get period(): string {
    const { startMs, endMs, warmUp } = this.#record;
    const reason = warmUp === undefined ? "" : `, after a warm-up from ${this.brief(warmUp.sinceMs)}`;
    return `${this.brief(startMs)} to ${this.closing(endMs)} (${spanText(endMs - startMs)})${reason}`;
  }

  full(timeMs: number): string {
    const local = this.#local(timeMs);
    if (this.#record.isUndated !== true) return local.slice(0, daysOf(this.#record) < 2 ? 19 : 16);
    return (this.#record.endMs > DAY_MS ? `${dayText(timeMs)} ` : "") + local.slice(11, 19);
  }

  brief(timeMs: number): string {
    return this.#showsDates() ? this.#calendar.dateOf(timeMs) : this.full(timeMs);
  }

  /** As `brief`, but midnight belongs to the day that it ends. */
  closing(timeMs: number): string {
    return this.brief(this.#showsDates() && timeMs > this.#record.startMs ? timeMs - 1 : timeMs);
  }

  /** Round times for an axis, with their labels. */
  ticks(): [number, string][] {
    const { startMs, endMs, isUndated } = this.#record;
    const stepMs = STEPS_MS.find((step) => endMs - startMs <= step * TICKS_MAX);
    if (stepMs === undefined) return this.#monthTicks();
    const offsetMs = this.#calendar.offsetMs(startMs);
    const ticks: [number, string][] = [];
    for (let at = Math.ceil((startMs + offsetMs) / stepMs) * stepMs; at < endMs + offsetMs; at += stepMs) {
      const iso = new Date(at).toISOString();
      const date = isUndated === true ? dayText(at) : iso.slice(5, 10);
      const isNewDay = at % DAY_MS === 0 && endMs - startMs > DAY_MS;
      ticks.push([at - offsetMs, isNewDay ? date : iso.slice(11, stepMs < 60_000 ? 19 : 16)]);
    }
    return ticks;
  }

  #monthTicks(): [number, string][] {
    const { startMs, endMs } = this.#record;
    const step = STEPS_MONTHS.find((months) => daysOf(this.#record) <= months * 30.5 * TICKS_MAX) ?? 600;
    const year = new Date(startMs).getUTCFullYear();
    const ticks: [number, string][] = [];
    for (let month = 0; Date.UTC(year, month) < endMs; month += step) {
      const at = Date.UTC(year, month);
      if (at >= startMs) ticks.push([at, new Date(at).toISOString().slice(0, step < 12 ? 7 : 4)]);
    }
    return ticks;
  }

  #showsDates(): boolean {
    return this.#record.isUndated !== true && daysOf(this.#record) >= 7;
  }

  #local(timeMs: number): string {
    return new Date(timeMs + this.#calendar.offsetMs(timeMs)).toISOString().replace("T", " ");
  }
}

function dayText(timeMs: number): string {
  return `day ${Math.floor(timeMs / DAY_MS) + 1}`;
}
