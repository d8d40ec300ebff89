import { DAY_MS, startOfBar, WEEK_MS } from "../../core/bar-interval.ts";
import type { KnownValue, OwnColumn } from "../strategy/own-column.ts";

/** A column is stale at this many times its usual gap. */
const GAPS_UNTIL_STALE = 3;
/** The usual gap is taken from this much of the past, and from at least this many rows. */
const RECENT_MS = 30 * DAY_MS;
const RECENT_ROWS = 20;
const WORKING_WEEK_MS = 5 * DAY_MS;

/** Values as columns of equal length, in any order. A value of NaN is no news. */
export interface DatedValues {
  /** The time that each value is about. */
  readonly timeMs: ArrayLike<number>;
  /** The time from which it counts. */
  readonly knownMs: ArrayLike<number>;
  readonly values: ArrayLike<number>;
}

export interface Staleness {
  /** When the newest row first counted. */
  readonly sinceMs: number;
  readonly ageMs: number;
  /** The age that was allowed. */
  readonly limitMs: number;
}

/** One column for one market, as the steps by which its newest known row changed. */
export class AsOfColumn implements OwnColumn {
  readonly #knownMs: number[] = [];
  readonly #timeMs: number[] = [];
  readonly #sinceMs: number[] = [];
  readonly #values: number[] = [];
  /** When the first row about a Saturday was known. Until then, weekends do not make the column stale. */
  #firstSaturdayMs = Infinity;
  /** The step that was asked for last, with its answer, and its usual gap once that was needed. */
  #step = -1;
  #answer: KnownValue | undefined;
  #usualGapMs: number | undefined;

  /** Of two values for one time that are known at once, the one added last counts. */
  add(added: DatedValues): void {
    const addedKnownMs = Array.from(added.knownMs);
    const earliestMs = addedKnownMs.reduce((least, ms) => Math.min(least, ms), Infinity);
    const kept = this.#knownMs.findLastIndex((ms) => ms < earliestMs) + 1;
    const knownMs = this.#knownMs.splice(kept).concat(addedKnownMs);
    const timeMs = this.#timeMs.splice(kept).concat(Array.from(added.timeMs));
    const values = this.#values.splice(kept).concat(Array.from(added.values));
    this.#sinceMs.length = kept;

    const order = [...knownMs.keys()].sort((a, b) => knownMs[a] - knownMs[b] || timeMs[a] - timeMs[b]);
    for (const row of order) if (!Number.isNaN(values[row])) this.#addStep(timeMs[row], knownMs[row], values[row]);
    this.#moveTo(-1);
  }

  /** Adds a value that counts from this time, or from that of the last one if that is later. */
  append(knownMs: number, value: number): void {
    const laterMs = Math.max(knownMs, this.#knownMs.at(-1) ?? -Infinity);
    this.#addStep(laterMs, laterMs, value);
  }

  at(closeMs: number): KnownValue | undefined {
    if (!this.#covers(this.#step, closeMs))
      this.#moveTo(this.#covers(this.#step + 1, closeMs) ? this.#step + 1 : this.#stepAt(closeMs));
    return this.#answer;
  }

  /** @returns undefined while the column is fresh, has no value, or has too few rows to show a usual gap */
  staleAt(closeMs: number, staleAfterMs?: number): Staleness | undefined {
    const sinceMs = this.at(closeMs)?.sinceMs;
    if (sinceMs === undefined) return undefined;
    const ageMs = closeMs - sinceMs;
    if (staleAfterMs !== undefined) return ageMs > staleAfterMs ? { sinceMs, ageMs, limitMs: staleAfterMs } : undefined;

    const neededGapMs = this.#elapsedMs(sinceMs, closeMs) / GAPS_UNTIL_STALE;
    const gapMs = this.#usualGapMs ?? this.#findUsualGap(neededGapMs);
    return gapMs < neededGapMs ? { sinceMs, ageMs, limitMs: gapMs * GAPS_UNTIL_STALE } : undefined;
  }

  #addStep(timeMs: number, knownMs: number, value: number): void {
    const newestMs = this.#timeMs.at(-1) ?? -Infinity;
    if (timeMs < newestMs) return;
    const isRevision = timeMs === newestMs;
    this.#sinceMs.push(isRevision ? this.#sinceMs[this.#sinceMs.length - 1] : knownMs);
    this.#knownMs.push(knownMs);
    this.#timeMs.push(timeMs);
    this.#values.push(value);
    const isSaturday = Math.floor((timeMs - startOfBar(timeMs, WEEK_MS)) / DAY_MS) === 5;
    if (isSaturday) this.#firstSaturdayMs = Math.min(this.#firstSaturdayMs, knownMs);
  }

  #covers(step: number, closeMs: number): boolean {
    const knownMs = this.#knownMs;
    const hasBegun = step < 0 || (step < knownMs.length && knownMs[step] <= closeMs);
    return hasBegun && (step + 1 === knownMs.length || knownMs[step + 1] > closeMs);
  }

  #stepAt(closeMs: number): number {
    let low = 0;
    let high = this.#knownMs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#knownMs[middle] <= closeMs) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  #moveTo(step: number): void {
    this.#step = step;
    this.#answer = step < 0 ? undefined : { value: this.#values[step], sinceMs: this.#sinceMs[step] };
    this.#usualGapMs = undefined;
  }

  /** The second longest recent gap: nights recur, and one outage sets no standard. The search ends at `enoughMs`. */
  #findUsualGap(enoughMs: number): number {
    // The first nights of a series are judged by its first days as a whole.
    const firstDaysEndMs = this.#knownMs[0] + WORKING_WEEK_MS;
    const last = this.#knownMs[this.#step] < firstDaysEndMs ? this.#stepAt(firstDaysEndMs) : this.#step;
    const recentMs = this.#timeMs[last] - RECENT_MS;
    let longestMs = 0;
    let secondMs = 0;
    for (let step = last, rows = 0; step > 0 && (rows < RECENT_ROWS || this.#timeMs[step] > recentMs); step--) {
      // Rows may arrive in batches, so both of their times count.
      const gapMs = Math.max(
        this.#elapsedMs(this.#sinceMs[step - 1], this.#sinceMs[step]),
        this.#elapsedMs(this.#timeMs[step - 1], this.#timeMs[step]),
      );
      if (gapMs > 0) rows++;
      secondMs = Math.max(secondMs, Math.min(longestMs, gapMs));
      longestMs = Math.max(longestMs, gapMs);
      if (secondMs >= enoughMs) return secondMs;
    }
    this.#usualGapMs = secondMs || longestMs || Infinity;
    return this.#usualGapMs;
  }

  #elapsedMs(fromMs: number, toMs: number): number {
    // A series that was begun on a Sunday has not shown that it rests.
    const hasWeekdays = weekdayMs(this.#timeMs[this.#step]) > weekdayMs(this.#timeMs[0]);
    const restsOnWeekends = hasWeekdays && this.#knownMs[this.#step] < this.#firstSaturdayMs;
    return restsOnWeekends ? weekdayMs(toMs) - weekdayMs(fromMs) : toMs - fromMs;
  }
}

/** A clock that stands still on Saturdays and Sundays, in UTC. */
function weekdayMs(timeMs: number): number {
  const mondayMs = startOfBar(timeMs, WEEK_MS);
  return Math.floor(mondayMs / WEEK_MS) * WORKING_WEEK_MS + Math.min(timeMs - mondayMs, WORKING_WEEK_MS);
}
