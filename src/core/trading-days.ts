import { DAY_MS, HOUR_MS, isWholeDays, type Period, periodInUtc, type PeriodOf } from "./bar-interval.ts";
import { greatestCommonDivisor } from "./greatest-common-divisor.ts";

/** When a market's days end and its sessions run. Times of day are local, in milliseconds after midnight. */
export interface DayRules {
  /** Local time less UTC at an instant. */
  readonly offsetMs: (timeMs: number) => number;
  /** From then on, hours belong to the next day. Midnight is `DAY_MS`, and the default. */
  readonly dayEndMs?: number | undefined;
  /** Bars shorter than a day count from then. Without it they are aligned in UTC, as at exchanges of coins. */
  readonly opensMs?: number | undefined;
  /** After a lunch break they count anew from then. */
  readonly reopensMs?: number | undefined;
  /** The last of those bars ends then. */
  readonly closesMs?: number | undefined;
  /** Whether Sunday's hours belong to Monday, as for currencies and futures. */
  readonly opensOnSundays?: boolean | undefined;
  readonly restsOnWeekends?: boolean | undefined;
}

/** Between them, these instants show both offsets of a zone that has summer time. */
const SEASONS_MS = [1_704_067_200_000, 1_719_792_000_000];

/**
 * A market's trading days and the bounds of its bars, for files, backtests and desks alike. A day's number counts from
 * 1970, and a wall time is a local time written as if it were UTC. It knows no holidays.
 */
export class TradingDays {
  /** Local time less UTC at an instant. */
  readonly offsetMs: (timeMs: number) => number;
  readonly #dayEndMs: number;
  readonly #opensMs: number | undefined;
  readonly #reopensMs: number | undefined;
  readonly #closesMs: number | undefined;
  readonly #restsOnWeekends: boolean;
  readonly #opensOnSundays: boolean;
  /** The last answer, which each market of a portfolio asks for. */
  #day: Period = { startMs: NaN, endMs: NaN };

  constructor(rules: DayRules) {
    this.offsetMs = rules.offsetMs;
    this.#dayEndMs = rules.dayEndMs ?? DAY_MS;
    this.#opensMs = rules.opensMs;
    this.#reopensMs = rules.reopensMs;
    this.#closesMs = rules.closesMs;
    this.#opensOnSundays = rules.opensOnSundays ?? false;
    this.#restsOnWeekends = rules.restsOnWeekends ?? false;
  }

  /** The trading day's date, in days since 1970. */
  dayNumber(timeMs: number): number {
    const day = this.#dayAround(timeMs);
    return this.#opensOnSundays && daysSinceMonday(day) === 6 ? day + 1 : day;
  }

  /** The trading day around an instant. */
  dayOf(timeMs: number): Period {
    if (!(timeMs >= this.#day.startMs && timeMs < this.#day.endMs))
      this.#day = this.daysFrom(this.dayNumber(timeMs), 1);
    return this.#day;
  }

  daysFrom(dayNumber: number, count: number): Period {
    return { startMs: this.#startOf(dayNumber), endMs: this.#startOf(dayNumber + count) };
  }

  /** The bar of a length around an instant. Days, weeks and months are made of trading days. */
  readonly periodOf: PeriodOf = (timeMs, lengthMs) => {
    if (isWholeDays(lengthMs)) {
      const { startMs, endMs } = periodInUtc(this.dayNumber(timeMs) * DAY_MS, lengthMs);
      return this.daysFrom(startMs / DAY_MS, (endMs - startMs) / DAY_MS);
    }
    if (this.#opensMs === undefined || lengthMs > DAY_MS) return periodInUtc(timeMs, lengthMs);
    return this.#barOfSession(timeMs, lengthMs, this.#opensMs);
  };

  /** When trading ends in a bar of whole days that ends at a time. A week's last trade is Friday's. */
  readonly lastCloseBy = (endMs: number): number => {
    let day = this.#dayAround(endMs - 1);
    while (this.#restsOnWeekends && daysSinceMonday(day) >= 5) day--;
    return this.closeOf(day, this.#closesMs);
  };

  /** Whether bars of a length may differ from those of UTC. */
  shapesBars(lengthMs: number): boolean {
    if (isWholeDays(lengthMs)) return true;
    return this.#opensMs !== undefined && lengthMs < DAY_MS && this.partMsOf(lengthMs) !== lengthMs;
  }

  /** The longest candles of UTC, of at most an hour, that make up bars shorter than a day. */
  partMsOf(lengthMs: number): number {
    const offsetsMs = SEASONS_MS.map((timeMs) => Math.abs(this.offsetMs(timeMs)));
    const boundsMs = [lengthMs, this.#opensMs, this.#reopensMs, this.#closesMs, this.#dayEndMs, ...offsetsMs];
    return boundsMs.reduce<number>((partMs, boundMs) => greatestCommonDivisor(partMs, boundMs ?? 0), HOUR_MS);
  }

  /** Whether bars shorter than a day do. */
  get countsFromOpening(): boolean {
    return this.#opensMs !== undefined;
  }

  /** When a session opens on a trading day. At the time at which days end, that is the day's first moment. */
  openingOf(dayNumber: number, clockMs: number): number {
    return this.instantOf(this.#wallOfOpening(dayNumber, clockMs));
  }

  /** When a session closes on a trading day. At the time at which days end, that is the day's last moment. */
  closeOf(dayNumber: number, clockMs = this.#dayEndMs): number {
    const lateMs = clockMs || DAY_MS;
    const isOnEve = lateMs > this.#dayEndMs;
    return this.instantOf(dayNumber * DAY_MS + lateMs - (isOnEve ? DAY_MS : 0));
  }

  /** A skipped wall time moves forward, as in Temporal. A repeated one means its first occurrence after `afterMs`. */
  instantOf(wallMs: number, afterMs = -Infinity): number {
    const earlyMs = wallMs - this.offsetMs(wallMs - DAY_MS);
    const lateMs = wallMs - this.offsetMs(wallMs + DAY_MS);
    if (earlyMs === lateMs || lateMs + this.offsetMs(lateMs) !== wallMs) return earlyMs;
    if (earlyMs + this.offsetMs(earlyMs) !== wallMs) return lateMs;
    return earlyMs <= afterMs ? lateMs : earlyMs;
  }

  /** Sunday is a day of its own here. */
  #dayAround(timeMs: number): number {
    const date = Math.floor((timeMs + this.offsetMs(timeMs)) / DAY_MS);
    return timeMs < this.closeOf(date) ? date : date + 1;
  }

  #startOf(day: number): number {
    const beginsOnSunday = this.#opensOnSundays && daysSinceMonday(day) === 0;
    return this.closeOf(beginsOnSunday ? day - 2 : day - 1);
  }

  #wallOfOpening(day: number, clockMs: number): number {
    return day * DAY_MS + clockMs - (clockMs >= this.#dayEndMs ? DAY_MS : 0);
  }

  /** No bar reaches across the end of a lunch break, the close, or the end of a day. */
  #barOfSession(timeMs: number, lengthMs: number, opensMs: number): Period {
    const day = this.#dayAround(timeMs);
    const reopensMs = this.#reopensMs ?? NaN;
    const afternoonMs = this.#reopensMs === undefined ? Infinity : this.openingOf(day, reopensMs);
    const originWallMs = this.#wallOfOpening(day, timeMs < afternoonMs ? opensMs : reopensMs);
    let { startMs, endMs } = this.#stepAround(timeMs, lengthMs, originWallMs);
    for (const boundMs of [this.closeOf(day - 1), afternoonMs, this.closeOf(day, this.#closesMs), this.closeOf(day)]) {
      if (boundMs <= timeMs) startMs = Math.max(startMs, boundMs);
      else endMs = Math.min(endMs, boundMs);
    }
    return { startMs, endMs };
  }

  /** Bars of several hours keep their times of day when the clocks change. An hour that occurs twice makes two bars. */
  #stepAround(timeMs: number, lengthMs: number, originWallMs: number): Period {
    const originMs = this.instantOf(originWallMs);
    let steps = Math.floor((timeMs - originMs) / lengthMs);
    if (lengthMs <= HOUR_MS) return { startMs: originMs + steps * lengthMs, endMs: originMs + (steps + 1) * lengthMs };

    const startOf = (step: number): number => this.instantOf(originWallMs + step * lengthMs);
    while (startOf(steps) > timeMs) steps--;
    while (startOf(steps + 1) <= timeMs) steps++;
    return { startMs: startOf(steps), endMs: startOf(steps + 1) };
  }
}

/** Day 0 was a Thursday. */
export function daysSinceMonday(dayNumber: number): number {
  return ((dayNumber % 7) + 10) % 7;
}

/** Reads a time of day from 00:00 to 24:00; NaN for any other text. */
export function clockMsOf(text: string): number {
  if (!/^(?:(?:[01]\d|2[0-3]):[0-5]\d|24:00)$/.test(text)) return NaN;
  return (Number(text.slice(0, 2)) * 60 + Number(text.slice(3))) * 60_000;
}

/** The time of day of a wall time, such as 09:30. */
export function clockText(wallMs: number): string {
  const minutes = Math.floor(clockOf(wallMs) / 60_000);
  return [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, "0")).join(":");
}

/** The milliseconds since the midnight before a wall time. */
export function clockOf(wallMs: number): number {
  return wallMs - Math.floor(wallMs / DAY_MS) * DAY_MS;
}
