import { DAY_MS } from "../../core/bar-interval.ts";
import type { Calendar } from "../../core/calendar.ts";
import type { RealSeries } from "./real-series.ts";

const known = new WeakMap<RealSeries, SeriesDays>();

/** An instrument's rows by trading day. Days count from 1970. */
export class SeriesDays {
  readonly real: RealSeries;
  readonly firstDay: number;
  readonly lastDay: number;
  /** Means over its rows. */
  readonly variance: number;
  readonly turnover: number;
  /** Undefined where rows follow UTC all year, as the hours of coins do. */
  readonly #calendar: Calendar | undefined;
  /** The first row of each day, and then the count. */
  readonly #starts: Int32Array;

  static of(real: RealSeries): SeriesDays {
    const days = known.get(real) ?? new SeriesDays(real);
    known.set(real, days);
    return days;
  }

  private constructor(real: RealSeries) {
    const { terms, rows, count } = real;
    this.real = real;
    this.#calendar = terms.hasSessions || terms.bars.intervalMs >= DAY_MS ? terms.calendar : undefined;
    this.firstDay = this.dayOf(rows.openMs[0]);
    this.lastDay = this.dayOf(rows.openMs[count - 1]);
    this.#starts = new Int32Array(this.lastDay - this.firstDay + 2).fill(count);
    let next = 0;
    let squares = 0;
    let turnover = 0;
    for (let row = 0; row < count; row++) {
      const place = this.dayOf(rows.openMs[row]) - this.firstDay;
      while (next <= place) this.#starts[next++] = row;
      const change = real.returnOf(row);
      squares += change * change;
      turnover += real.turnoverOf(row) || 0;
    }
    this.variance = squares / count;
    this.turnover = turnover / count;
  }

  /** The day of the row that opens then. */
  dayOf(openMs: number): number {
    const insideMs = openMs + (this.real.terms.bars.intervalMs >= DAY_MS ? DAY_MS / 2 : 0);
    return this.#calendar?.dayNumber(insideMs) ?? Math.floor(insideMs / DAY_MS);
  }

  isListedOn(day: number): boolean {
    return day >= this.firstDay && day <= this.lastDay;
  }

  /** @param day one on which it is listed, or the day after the last */
  firstRowOf(day: number): number {
    return this.#starts[day - this.firstDay];
  }

  /** The same local time so many days later, also if the clocks have changed. */
  later(timeMs: number, days: number): number {
    const calendar = this.#calendar;
    const laterMs = timeMs + days * DAY_MS;
    return calendar === undefined ? laterMs : calendar.instantOf(laterMs + calendar.offsetMs(timeMs));
  }

  /** Whether the rows of one can stand in for the other's. */
  isLike({ real: { terms, lift } }: SeriesDays): boolean {
    const own = this.real.terms;
    const hasSameRows = terms.bars.intervalMs === own.bars.intervalMs && terms.bars.role === own.bars.role;
    const hasSameDays = terms.hasSessions === own.hasSessions && terms.days.timeZone === own.days.timeZone;
    return hasSameRows && hasSameDays && lift === this.real.lift;
  }
}
