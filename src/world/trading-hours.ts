import { DAY_MS, type Period } from "../core/bar-interval.ts";
import { unixMsOf } from "../core/iso-time.ts";
import { clockMsOf, daysSinceMonday, TradingDays } from "../core/trading-days.ts";
import { type InstrumentDescription, opensLate } from "../model/instrument-description.ts";
import type { Scenario } from "./scenario/schema.ts";
import { offsetIn } from "./scenario/zone-offsets.ts";

/** When an instrument trades, by the zone rules that its scenario keeps. Days are numbered from 1970. */
export class TradingHours {
  readonly days: TradingDays;
  /** When its first day begins, and when trading ends on its last. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly hasPauses: boolean;
  readonly #daysAWeek: number;
  readonly #holidays: ReadonlySet<number>;
  readonly #opensMs: number;
  readonly #closesMs: number;
  #session = { validFromMs: NaN, startMs: NaN, endMs: NaN };

  constructor({ zones }: Pick<Scenario, "zones">, described: InstrumentDescription) {
    const { timeZone = "UTC", dayEnds = "00:00", opens, reopens, breakFrom, holidays = [] } = described;
    const { firstDay, lastDay, lastTime = dayEnds } = described;
    const offsets = zones?.[timeZone] ?? [[0, 0]];
    this.#opensMs = clockMsOf(opens ?? dayEnds);
    this.#closesMs = clockMsOf(breakFrom ?? dayEnds);
    this.days = new TradingDays({
      offsetMs: (timeMs) => offsetIn(offsets, timeMs),
      dayEndMs: clockMsOf(dayEnds) || DAY_MS,
      opensMs: opens === undefined ? undefined : this.#opensMs,
      reopensMs: reopens === undefined ? undefined : clockMsOf(reopens),
      closesMs: this.#closesMs,
      restsOnWeekends: described.calendar === "weekdays",
    });
    this.#daysAWeek = described.calendar === "weekdays" ? 5 : 7;
    this.#holidays = new Set(holidays.map((day) => numberOf(day)));
    this.hasPauses = this.#daysAWeek < 7 || opensLate(described) || breakFrom !== undefined || holidays.length > 0;
    this.firstMs = firstDay === undefined ? -Infinity : this.days.daysFrom(numberOf(firstDay), 1).startMs;
    this.lastMs = Infinity;
    if (lastDay === undefined) return;
    const day = this.#nearestOpenDay(numberOf(lastDay), -1);
    this.lastMs = Math.min(this.days.closeOf(day, clockMsOf(lastTime)), this.#sessionOn(day).endMs);
  }

  /** The session around a time, or the next one while the market is closed. */
  sessionAt(timeMs: number): Period {
    if (timeMs >= this.#session.validFromMs && timeMs < this.#session.endMs) return this.#session;
    const today = this.days.dayNumber(timeMs);
    const day = timeMs < this.#sessionOn(today).endMs ? today : today + 1;
    this.#session = { validFromMs: this.#sessionOn(day - 1).endMs, ...this.#sessionOn(this.#nearestOpenDay(day, 1)) };
    return this.#session;
  }

  /** From the end of the last session before a day to the start of that day. */
  pauseBefore(day: string): Period {
    const eve = numberOf(day) - 1;
    return { startMs: this.#sessionOn(this.#nearestOpenDay(eve, -1)).endMs, endMs: this.days.closeOf(eve) };
  }

  #sessionOn(day: number): Period {
    return { startMs: this.days.openingOf(day, this.#opensMs), endMs: this.days.closeOf(day, this.#closesMs) };
  }

  #nearestOpenDay(from: number, step: 1 | -1): number {
    let day = from;
    while (this.#holidays.has(day) || daysSinceMonday(day) >= this.#daysAWeek) day += step;
    return day;
  }
}

function numberOf(day: string): number {
  return unixMsOf(`${day}T00:00Z`) / DAY_MS;
}
