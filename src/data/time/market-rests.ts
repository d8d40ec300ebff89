import { MINUTE_MS } from "../../core/bar-interval.ts";
import { describedByName } from "../../model/known-symbols.ts";
import type { Calendar } from "../../core/calendar.ts";
import { DAY_MS, HOUR_MS, WEEK_MS } from "./bar-time.ts";
import type { BarFacts } from "../bar-types.ts";
import { isCoin } from "../folders/symbol-names.ts";
import { calendarOf, isWeekday } from "./time-zones.ts";

const DAY_MINUTES = 1_440;
const YEAR_MS = 365 * DAY_MS;
/** Weekdays in a row on which exchanges rest: any of them, those of Asia, and one that does the like each year. */
export const HOLIDAYS_MAX = { anywhere: 4, asia: 8, yearly: 13 };
/** Lunar feasts move by up to three weeks from one year to the next. */
const FEAST_SHIFT_MS = 25 * DAY_MS;
/** A shorter silence is no night, and no early close. */
const NIGHT_MS_MIN = 3 * HOUR_MS;
/** With this many short silences, a source leaves out the candles in which nobody traded. */
const THIN_PAUSES_MIN = 5;

export type PausingMarket = Pick<BarFacts, "symbol" | "timeZone" | "intervalMs" | "firstMs" | "lastMs"> & {
  readonly hasWeekends: boolean;
};
/** Visits the openings of each two candles that are more than an interval apart. */
export type ForEachPause = (visit: (beforeMs: number, afterMs: number, position: number) => void) => void;

/** When a market rests, as learned from the pauses between its own candles. */
export class MarketRests {
  readonly #market: PausingMarket;
  readonly #calendar: Calendar;
  readonly #closes: boolean;
  readonly #days: number;
  /** By minute of the day in UTC: how often it was silent, began a night, or ended one. */
  readonly #silences = new Uint32Array(DAY_MINUTES);
  readonly #closings = new Uint32Array(DAY_MINUTES);
  readonly #openings = new Uint32Array(DAY_MINUTES);
  /** Those of several weekdays, by the week in which they begin. */
  readonly #closures = new Map<number, number>();
  /** How long it may go without a trade while it is open. */
  readonly #quietMs: number;

  constructor(market: PausingMarket, forEachPause: ForEachPause) {
    const { intervalMs, firstMs, lastMs, hasWeekends, symbol } = market;
    this.#market = market;
    this.#calendar = calendarOf(market.timeZone);
    this.#openings[minuteOf(firstMs)]++;
    let weekends = 0;
    let idleDays = 0;
    forEachPause((beforeMs, afterMs) => {
      const silentMs = afterMs - beforeMs - intervalMs;
      if (silentMs >= 1.5 * DAY_MS && intervalMs <= DAY_MS && !isWeekday(afterMs - DAY_MS)) weekends++;
      idleDays += Math.floor(silentMs / DAY_MS);
      this.#learn(beforeMs, afterMs);
    });
    this.#days = (lastMs - firstMs) / DAY_MS - idleDays;
    const restsMostWeekends = weekends >= Math.max(2, (0.7 * (lastMs - firstMs)) / WEEK_MS);
    this.#closes = restsMostWeekends || ((!hasWeekends || intervalMs > DAY_MS) && !isCoin(symbol));
    this.#quietMs = intervalMs < HOUR_MS ? this.#longestQuietMs(forEachPause) : 0;
  }

  /** What a pause is: a lack of trades, a gap, or a rest with its holidays and its day of an early close. */
  judge(beforeMs: number, afterMs: number): "quiet" | "gap" | { holidays: number[]; halfDay?: number } {
    const { intervalMs } = this.#market;
    const silentMs = afterMs - beforeMs - intervalMs;
    const holidays = this.#weekdaysIn(beforeMs, afterMs);
    if (holidays.length > 0 || intervalMs >= DAY_MS)
      return this.#closes && this.#mayRest(beforeMs, holidays.length) ? { holidays } : "gap";
    const openMs = this.#openMsIn(beforeMs, afterMs);
    if (openMs === 0) return { holidays };
    if (this.#closes && silentMs >= NIGHT_MS_MIN && this.#isUsual(this.#openings, afterMs)) {
      const isEarly = !this.#isUsual(this.#closings, beforeMs + intervalMs);
      return isEarly ? { holidays, halfDay: dayOf(this.#calendar, beforeMs) } : { holidays };
    }
    return openMs <= this.#quietMs ? "quiet" : "gap";
  }

  #learn(beforeMs: number, afterMs: number): void {
    const { intervalMs } = this.#market;
    const fromMs = beforeMs + intervalMs;
    const { length } = this.#weekdaysIn(beforeMs, afterMs);
    if (length > 1 && length <= HOLIDAYS_MAX.yearly) this.#closures.set(Math.floor(beforeMs / WEEK_MS), length);
    if (afterMs - fromMs >= NIGHT_MS_MIN) {
      this.#closings[minuteOf(fromMs)]++;
      this.#openings[minuteOf(afterMs)]++;
    }
    if (afterMs - fromMs >= DAY_MS) return;
    for (let ms = fromMs; ms + MINUTE_MS <= afterMs; ms += MINUTE_MS) this.#silences[minuteOf(ms)]++;
  }

  #weekdaysIn(beforeMs: number, afterMs: number): number[] {
    if (afterMs - beforeMs <= DAY_MS) return [];
    return weekdaysBetween(this.#calendar, beforeMs + Math.max(0, this.#market.intervalMs - DAY_MS), afterMs);
  }

  /** The part of a pause in which the market usually trades. A daily break moves by an hour when the clocks change. */
  #openMsIn(beforeMs: number, afterMs: number): number {
    const fromMs = beforeMs + this.#market.intervalMs;
    if (afterMs - fromMs >= DAY_MS) return Infinity;
    const usual = this.#closes ? Math.max(2, this.#days / 3) : Math.max(3, 0.45 * this.#days);
    let leastMs = Infinity;
    for (let shiftMs = -HOUR_MS; shiftMs <= HOUR_MS; shiftMs += HOUR_MS) {
      // A break that has moved does so for more than a day.
      if (shiftMs !== 0 && this.#silences[minuteOf(fromMs)] < 2) continue;
      let openMs = 0;
      for (let ms = fromMs; ms < afterMs; ms += MINUTE_MS)
        if (this.#silences[minuteOf(ms + shiftMs)] < usual) openMs += MINUTE_MS;
      leastMs = Math.min(leastMs, openMs);
    }
    return leastMs;
  }

  #longestQuietMs(forEachPause: ForEachPause): number {
    const { intervalMs } = this.#market;
    let count = 0;
    let sumMs = 0;
    forEachPause((beforeMs, afterMs) => {
      const silentMs = afterMs - beforeMs - intervalMs;
      if (silentMs >= HOUR_MS || (silentMs >= 15 * MINUTE_MS && this.#openMsIn(beforeMs, afterMs) === 0)) return;
      count++;
      sumMs += silentMs;
    });
    if (count < Math.max(THIN_PAUSES_MIN, this.#days / 10)) return this.#closes && this.#days > 1 ? 3 * MINUTE_MS : 0;
    return Math.max(HOUR_MS / 2, (20 * sumMs) / count);
  }

  /** Currencies open only once a week, and the first trade may be late. */
  #isUsual(clocks: Uint32Array, timeMs: number): boolean {
    const leewayMs = HOUR_MS + Math.min(this.#quietMs, 2 * HOUR_MS);
    let count = 0;
    for (let ms = timeMs - leewayMs; ms <= timeMs + leewayMs; ms += MINUTE_MS) count += clocks[minuteOf(ms)];
    return count >= Math.max(2, this.#days / 12);
  }

  #mayRest(beforeMs: number, weekdays: number): boolean {
    if (weekdays <= HOLIDAYS_MAX.anywhere) return true;
    if (weekdays > HOLIDAYS_MAX.yearly) return false;
    const { firstMs, lastMs, symbol, timeZone = "" } = this.#market;
    const anniversaries = [beforeMs - YEAR_MS, beforeMs + YEAR_MS];
    if (anniversaries.some((ms) => weekdays <= this.#longestClosureNear(ms) + 3)) return true;
    if (weekdays > HOLIDAYS_MAX.asia) return false;
    // Asia's exchanges number their shares.
    if (timeZone.startsWith("Asia/") || /^(?:[a-z]{2}\.?)?\d{4,6}(?:\.|$)/i.test(symbol)) return true;
    const isWestern =
      timeZone.startsWith("America/") || /^(?:USD|EUR|GB)/.test(describedByName(symbol, false).currency ?? "");
    const showsOtherYear = anniversaries.some((ms) => firstMs < ms - FEAST_SHIFT_MS && ms + FEAST_SHIFT_MS < lastMs);
    return !isWestern && !showsOtherYear;
  }

  #longestClosureNear(timeMs: number): number {
    let longest = 0;
    for (let ms = timeMs - FEAST_SHIFT_MS; ms <= timeMs + FEAST_SHIFT_MS; ms += WEEK_MS)
      longest = Math.max(longest, this.#closures.get(Math.floor(ms / WEEK_MS)) ?? 0);
    return longest;
  }
}

/** The weekdays after the date of one time and before that of another, each as its midnight UTC. */
export function weekdaysBetween(calendar: Calendar, beforeMs: number, afterMs: number): number[] {
  const days: number[] = [];
  const endMs = dayOf(calendar, afterMs);
  for (let day = dayOf(calendar, beforeMs) + DAY_MS; day < endMs; day += DAY_MS) if (isWeekday(day)) days.push(day);
  return days;
}

function dayOf(calendar: Calendar, ms: number): number {
  return Math.floor((ms + calendar.offsetMs(ms)) / DAY_MS) * DAY_MS;
}

function minuteOf(ms: number): number {
  return ((Math.floor(ms / MINUTE_MS) % DAY_MINUTES) + DAY_MINUTES) % DAY_MINUTES;
}
