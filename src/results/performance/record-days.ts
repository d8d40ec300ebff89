import { DAY_MS } from "../../core/bar-interval.ts";
import { daysSinceMonday } from "../../core/trading-days.ts";
import { Calendar, dateOfDay } from "../../core/calendar.ts";
import type { RoundTrip, TrackFill, TrackRecord } from "./track-record.ts";

/** Closes that are this far apart belong to weekly or monthly bars. */
const LONG_BAR_MS = 5 * DAY_MS;

export type DatedTrade = RoundTrip & { readonly entryDay: string; readonly exitDay: string };

/** Names the trading day of a record's times, as YYYY-MM-DD. */
export class RecordDays {
  readonly #record: TrackRecord;
  readonly #account: Calendar;
  readonly #markets = new Map<string, Calendar>();
  readonly #restsOnWeekends: boolean;
  /** The day of the last close that was asked for. Plots have thousands of closes a day. */
  #lastDay = { startMs: NaN, endMs: NaN, date: "" };

  constructor(record: TrackRecord) {
    const account = new Calendar(record.calendar);
    this.#record = record;
    this.#account = account;
    const { timeMs } = record.daily;
    const hasWeekendRows = timeMs.some(
      (closeMs, day) => closeMs - timeMs[day - 1] < LONG_BAR_MS && daysSinceFriday(account.dayNumber(closeMs - 1)) > 0,
    );
    this.#restsOnWeekends = account.periodsPerYear < 365 && !hasWeekendRows;
    for (const alike of Map.groupBy(record.marketCalendars ?? [], ([, days]) => JSON.stringify(days)).values()) {
      const calendar = new Calendar(alike[0][1]);
      for (const [instrument] of alike) this.#markets.set(instrument, calendar);
    }
  }

  /** A close belongs to the day that it ends, and that of a week to its Friday. */
  ofClose(timeMs: number): string {
    const lastMs = Math.max(this.#record.startMs, Math.ceil(timeMs) - 1);
    if (!(lastMs >= this.#lastDay.startMs && lastMs < this.#lastDay.endMs)) {
      const day = this.#account.dayNumber(lastMs);
      const { startMs, endMs } = this.#account.daysFrom(day, 1);
      this.#lastDay = { startMs, endMs, date: this.#lastOpenDate(day) };
    }
    return this.#lastDay.date;
  }

  #lastOpenDate(day: number): string {
    const lastOpenDay = this.#restsOnWeekends ? day - daysSinceFriday(day) : day;
    return dateOfDay(lastOpenDay);
  }

  /** The first point is the starting balance. It has no day, so that a join by day finds one close for each. */
  ofPoint(timeMs: number, point: number): string {
    return point === 0 ? "" : this.ofClose(timeMs);
  }

  /** A fill in the last millisecond of a day is one at its close. */
  ofFill({ timeMs, instrument }: Pick<TrackFill, "timeMs" | "instrument">): string {
    const calendar = this.#markets.get(instrument) ?? this.#account;
    const day = calendar.dayNumber(timeMs);
    const isAtClose = calendar.dayNumber(timeMs + 1) > day;
    return isAtClose ? this.#lastOpenDate(day) : dateOfDay(day);
  }

  /** An open trade ends with the last close. */
  dated(trade: RoundTrip): DatedTrade {
    const { instrument, entryMs, exitMs, exitReason } = trade;
    const entryDay = this.ofFill({ timeMs: entryMs, instrument });
    const exitDay = exitReason === undefined ? this.ofClose(exitMs) : this.ofFill({ timeMs: exitMs, instrument });
    return { ...trade, entryDay, exitDay };
  }
}

/** 1 on a Saturday, 2 on a Sunday, and otherwise 0. */
function daysSinceFriday(dayNumber: number): number {
  return Math.max(0, daysSinceMonday(dayNumber) - 4);
}
