import { DAY_MS, periodInUtc, startOfBar, type PeriodOf, MONTH_MS } from "../core/bar-interval.ts";
import { unixMsOf } from "../core/iso-time.ts";
import type { InstrumentDescription } from "../model/instrument-description.ts";
import type { Scenario } from "./scenario/schema.ts";
import type { ZoneOffsets } from "./scenario/zone-offsets.ts";

type Period = ReturnType<PeriodOf>;

/** An instrument's days and sessions, by the zone rules that its scenario keeps. A date is its midnight in UTC. */
export class TradingHours {
  /** When its first day begins, and when trading ends on its last. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly hasPauses: boolean;
  readonly #described: InstrumentDescription;
  readonly #offsets: ZoneOffsets;
  readonly #holidays: ReadonlySet<number>;
  readonly #dayEndMs: number;
  #day = { dateMs: NaN, startMs: NaN, endMs: NaN };
  #session = { validFromMs: NaN, startMs: NaN, endMs: NaN };

  constructor({ zones }: Pick<Scenario, "zones">, described: InstrumentDescription) {
    const { timeZone = "UTC", dayEnds = "00:00", holidays = [], breakFrom, firstDay, lastDay, lastTime } = described;
    this.#described = described;
    this.#offsets = zones?.[timeZone] ?? [[0, 0]];
    this.#holidays = new Set(holidays.map((day) => dateMsOf(day)));
    this.#dayEndMs = clockMsOf(dayEnds);
    this.hasPauses = described.calendar === "weekdays" || breakFrom !== undefined || holidays.length > 0;
    this.firstMs = firstDay === undefined ? -Infinity : this.#instantOf(dateMsOf(firstDay) - DAY_MS);
    this.lastMs = Infinity;
    if (lastDay === undefined) return;
    const dateMs = this.#tradingDate(dateMsOf(lastDay), -DAY_MS);
    this.lastMs = Math.min(this.#instantOf(dateMs, lastTime), this.#instantOf(dateMs, breakFrom));
  }

  /** The day around a time, with its break. */
  dayAt(timeMs: number): Period & { readonly dateMs: number } {
    if (timeMs >= this.#day.startMs && timeMs < this.#day.endMs) return this.#day;
    let dateMs = (Math.floor(timeMs / DAY_MS) - 1) * DAY_MS;
    while (this.#instantOf(dateMs) <= timeMs) dateMs += DAY_MS;
    return (this.#day = { dateMs, startMs: this.#instantOf(dateMs - DAY_MS), endMs: this.#instantOf(dateMs) });
  }

  /** The session around a time, or the next one while the market is closed. */
  sessionAt(timeMs: number): Period {
    if (timeMs >= this.#session.validFromMs && timeMs < this.#session.endMs) return this.#session;
    const { breakFrom } = this.#described;
    const today = this.dayAt(timeMs);
    const breakMs = this.#instantOf(today.dateMs, breakFrom);
    const dateMs = this.#tradingDate(today.dateMs + (timeMs < breakMs ? 0 : DAY_MS), DAY_MS);
    const [startMs, endMs] = [this.#instantOf(dateMs - DAY_MS), this.#instantOf(dateMs, breakFrom)];
    this.#session = { validFromMs: timeMs < breakMs ? today.startMs : breakMs, startMs, endMs };
    return this.#session;
  }

  /** From the end of the last session before a day to the start of that day. */
  pauseBefore(day: string): Period {
    const eveMs = dateMsOf(day) - DAY_MS;
    return {
      startMs: this.#instantOf(this.#tradingDate(eveMs, -DAY_MS), this.#described.breakFrom),
      endMs: this.#instantOf(eveMs),
    };
  }

  /** As in a backtest, days and weeks are the market's, and shorter bars are aligned in UTC. */
  readonly periodOf: PeriodOf = (timeMs, lengthMs) => {
    if (lengthMs % DAY_MS !== 0 && lengthMs % MONTH_MS !== 0) return periodInUtc(timeMs, lengthMs);
    const dates = periodInUtc(this.dayAt(timeMs).dateMs, lengthMs);
    return { startMs: this.#instantOf(dates.startMs - DAY_MS), endMs: this.#instantOf(dates.endMs - DAY_MS) };
  };

  #tradingDate(fromMs: number, stepMs: number): number {
    const openMs = (this.#described.calendar === "weekdays" ? 5 : 7) * DAY_MS;
    let dateMs = fromMs;
    while (this.#holidays.has(dateMs) || dateMs - startOfBar(dateMs, 7 * DAY_MS) >= openMs) dateMs += stepMs;
    return dateMs;
  }

  /** A local time within a date's trading day, or its end. A repeated time means the first, and a skipped one moves forward. */
  #instantOf(dateMs: number, time?: string): number {
    const offsets = this.#offsets;
    const clockMs = time === undefined ? this.#dayEndMs : clockMsOf(time);
    const localMs = dateMs + clockMs - (clockMs > this.#dayEndMs ? DAY_MS : 0);
    const last = offsets.findLastIndex(
      ([fromMs, offsetMs], at) => at === 0 || localMs >= fromMs + Math.max(offsetMs, offsets[at - 1][1]),
    );
    return localMs - offsets[last][1];
  }
}

function dateMsOf(day: string): number {
  return unixMsOf(`${day}T00:00Z`);
}

function clockMsOf(time: string): number {
  return unixMsOf(`1970-01-01T${time}Z`) || DAY_MS;
}
