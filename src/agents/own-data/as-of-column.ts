import { DAY_MS, startOfBar, WEEK_MS } from "../../core/bar-interval.ts";
import type { KnownValue, OwnColumn, Staleness } from "../strategy/own-column.ts";

/** A column is stale at this many times its usual gap. */
const GAPS_UNTIL_STALE = 3;
/** The usual gap is taken from this much of the past, and from at least this many rows. */
const RECENT_MS = 30 * DAY_MS;
const RECENT_ROWS = 20;
const WORKING_WEEK_MS = 5 * DAY_MS;
/** Events that come at no steady pace are overdue only at this many times their longest gap. */
const UNSTEADY_GAPS_UNTIL_STALE = 10;
/** A series has a steady pace if most of its gaps are within this share of their median. */
const STEADY_SHARE = 0.25;
/** A market may close for a week of holidays, and its daily figures then rest for so many weekdays. */
const HOLIDAYS_MS = 7 * DAY_MS;

/** The numbers of a step lie side by side: with hundreds of markets, each further array is a cache miss at each close. */
const KNOWN_MS = 0;
const SINCE_MS = 1;
const VALUE = 2;
const TIME_MS = 3;
const STEP_NUMBERS = 4;

/** Values as columns of equal length, in any order. A value of NaN is no news. */
export interface DatedValues {
  /** The time that each value is about. */
  readonly timeMs: ArrayLike<number>;
  /** The time from which it counts. */
  readonly knownMs: ArrayLike<number>;
  readonly values: ArrayLike<number>;
}

/** One column for one market, as the steps by which its newest known row changed. */
export class AsOfColumn implements OwnColumn {
  readonly #steps: number[] = [];
  #count = 0;
  /** When the first row about a Saturday was known. Until then, weekends do not make the column stale. */
  #firstSaturdayMs = Infinity;
  /** The step that was asked for last, and its usual gap once that was needed. */
  #step = -1;
  #usualGapMs: number | undefined;

  /** Of two values for one time that are known at once, the one added last counts. */
  add(added: DatedValues): void {
    let earliestMs = Infinity;
    for (let row = 0; row < added.knownMs.length; row++) earliestMs = Math.min(earliestMs, added.knownMs[row]);
    let kept = this.#count;
    while (kept > 0 && this.#of(kept - 1, KNOWN_MS) >= earliestMs) kept--;
    const later = this.#steps.splice(kept * STEP_NUMBERS);
    this.#count = kept;
    const joined = (field: number, more: ArrayLike<number>): ArrayLike<number> =>
      later.length === 0 ? more : later.filter((_, at) => at % STEP_NUMBERS === field).concat(Array.from(more));
    const knownMs = joined(KNOWN_MS, added.knownMs);
    const timeMs = joined(TIME_MS, added.timeMs);
    const values = joined(VALUE, added.values);

    const compare = (a: number, b: number): number => knownMs[a] - knownMs[b] || timeMs[a] - timeMs[b];
    let sorted = 1;
    while (sorted < knownMs.length && compare(sorted - 1, sorted) <= 0) sorted++;
    const order = sorted < knownMs.length ? Array.from(knownMs, (_, row) => row).sort(compare) : undefined;
    for (let at = 0; at < knownMs.length; at++) {
      const row = order?.[at] ?? at;
      if (!Number.isNaN(values[row])) this.#addStep(timeMs[row], knownMs[row], values[row]);
    }
    this.#moveTo(-1);
  }

  /** Adds a value that counts from this time, or from that of the last one if that is later. */
  append(knownMs: number, value: number): void {
    const laterMs = Math.max(knownMs, this.#ofLast(KNOWN_MS));
    this.#addStep(laterMs, laterMs, value);
  }

  at(closeMs: number): KnownValue | undefined {
    const step = this.#seek(closeMs);
    return step < 0 ? undefined : { value: this.#of(step, VALUE), sinceMs: this.#of(step, SINCE_MS) };
  }

  /** @returns undefined while the column is fresh, has no value, or has too few rows to show a usual gap */
  staleAt(closeMs: number, staleAfterMs?: number): Staleness | undefined {
    if (this.#seek(closeMs) < 0) return undefined;
    const sinceMs = this.#of(this.#step, SINCE_MS);
    const ageMs = closeMs - sinceMs;
    if (staleAfterMs !== undefined) return ageMs > staleAfterMs ? { sinceMs, ageMs, limitMs: staleAfterMs } : undefined;

    // The usual case, a row for each close.
    if (ageMs <= 0) return undefined;
    const neededGapMs = this.#elapsedMs(sinceMs, closeMs) / GAPS_UNTIL_STALE;
    const gapMs = this.#usualGapMs ?? this.#findUsualGap(neededGapMs);
    return gapMs < neededGapMs ? { sinceMs, ageMs, limitMs: Math.round(gapMs * GAPS_UNTIL_STALE) } : undefined;
  }

  #of(step: number, field: number): number {
    return this.#steps[step * STEP_NUMBERS + field];
  }

  #ofLast(field: number): number {
    return this.#count === 0 ? -Infinity : this.#of(this.#count - 1, field);
  }

  #addStep(timeMs: number, knownMs: number, value: number): void {
    const newestMs = this.#ofLast(TIME_MS);
    if (timeMs < newestMs) return;
    const isRevision = timeMs === newestMs;
    this.#steps.push(knownMs, isRevision ? this.#ofLast(SINCE_MS) : knownMs, value, timeMs);
    this.#count++;
    const isSaturday = Math.floor((timeMs - startOfBar(timeMs, WEEK_MS)) / DAY_MS) === 5;
    if (isSaturday) this.#firstSaturdayMs = Math.min(this.#firstSaturdayMs, knownMs);
  }

  /** Moves to the step that holds at a close, and returns it. It is -1 before the first. */
  #seek(closeMs: number): number {
    if (!this.#covers(this.#step, closeMs))
      this.#moveTo(this.#covers(this.#step + 1, closeMs) ? this.#step + 1 : this.#stepAt(closeMs));
    return this.#step;
  }

  #covers(step: number, closeMs: number): boolean {
    const hasBegun = step < 0 || (step < this.#count && this.#of(step, KNOWN_MS) <= closeMs);
    return hasBegun && (step + 1 === this.#count || this.#of(step + 1, KNOWN_MS) > closeMs);
  }

  #stepAt(closeMs: number): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#of(middle, KNOWN_MS) <= closeMs) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  #moveTo(step: number): void {
    this.#step = step;
    this.#usualGapMs = undefined;
  }

  /** The second longest recent gap: nights recur, and one outage sets no standard. The search ends at `enoughMs`. */
  #findUsualGap(enoughMs: number): number {
    // The first nights of a series are judged by its first days as a whole.
    const firstDaysEndMs = this.#of(0, KNOWN_MS) + WORKING_WEEK_MS;
    const last = this.#of(this.#step, KNOWN_MS) < firstDaysEndMs ? this.#stepAt(firstDaysEndMs) : this.#step;
    const recentMs = this.#of(last, TIME_MS) - RECENT_MS;
    const latestGapsMs: number[] = [];
    let longestMs = 0;
    let secondMs = 0;
    for (let step = last; step > 0; step--) {
      if (latestGapsMs.length === RECENT_ROWS && this.#of(step, TIME_MS) <= recentMs) break;
      // Rows may arrive in batches, so both of their times count.
      const gapMs = Math.max(
        this.#elapsedMs(this.#of(step - 1, SINCE_MS), this.#of(step, SINCE_MS)),
        this.#elapsedMs(this.#of(step - 1, TIME_MS), this.#of(step, TIME_MS)),
      );
      if (gapMs > 0 && latestGapsMs.length < RECENT_ROWS) latestGapsMs.push(gapMs);
      secondMs = Math.max(secondMs, Math.min(longestMs, gapMs));
      longestMs = Math.max(longestMs, gapMs);
      if (secondMs >= enoughMs) return secondMs;
    }
    const gapMs = secondMs || longestMs || Infinity;
    const holidayGapMs = gapMs >= DAY_MS && this.#restsOnWeekends ? HOLIDAYS_MS / GAPS_UNTIL_STALE : 0;
    const unsteadyGapMs = isSteady(latestGapsMs) ? 0 : (longestMs * UNSTEADY_GAPS_UNTIL_STALE) / GAPS_UNTIL_STALE;
    this.#usualGapMs = Math.max(gapMs, holidayGapMs, unsteadyGapMs);
    return this.#usualGapMs;
  }

  #elapsedMs(fromMs: number, toMs: number): number {
    return this.#restsOnWeekends ? weekdayMs(toMs) - weekdayMs(fromMs) : toMs - fromMs;
  }

  get #restsOnWeekends(): boolean {
    // A series that was begun on a Sunday has not shown that it rests.
    const hasWeekdays = weekdayMs(this.#of(this.#step, TIME_MS)) > weekdayMs(this.#of(0, TIME_MS));
    return hasWeekdays && this.#of(this.#step, KNOWN_MS) < this.#firstSaturdayMs;
  }
}

function isSteady(gapsMs: readonly number[]): boolean {
  const medianMs = gapsMs.toSorted((a, b) => a - b)[gapsMs.length >> 1];
  return 2 * gapsMs.filter((gapMs) => Math.abs(gapMs - medianMs) <= STEADY_SHARE * medianMs).length > gapsMs.length;
}

/** A clock that stands still on Saturdays and Sundays, in UTC. */
function weekdayMs(timeMs: number): number {
  const mondayMs = startOfBar(timeMs, WEEK_MS);
  return Math.floor(mondayMs / WEEK_MS) * WORKING_WEEK_MS + Math.min(timeMs - mondayMs, WORKING_WEEK_MS);
}
