// A vendor writes a midnight where it knows only the day of an event. But hourly figures pass through midnight too.
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";
import { greatestCommonDivisor } from "../../core/greatest-common-divisor.ts";

/** A step counts as the usual one if it is this close, since feeds stamp their rows a little late. */
const STEP_TOLERANCE = 0.02;

/**
 * Whether midnight is a time like any other in a column, and so stands for no date.
 * @param timesMs of each row, by the clock on which its midnights are multiples of a day
 */
export function isMidnightOrdinary(timesMs: readonly number[]): boolean {
  // The symbols of one snapshot may be stamped moments apart.
  const roundedMs = timesMs.map((ms) => Math.round(ms / MINUTE_MS) * MINUTE_MS);
  const meantMs = gridOf(roundedMs) > MINUTE_MS ? roundedMs : timesMs;
  return keepsPace(Float64Array.from(new Set(meantMs)).sort()) || fillsClock(meantMs);
}

/** Whether most rows follow each other at one step, and most midnights are among those. */
function keepsPace(sortedMs: Float64Array): boolean {
  if (sortedMs.length === 1) return true;
  const stepsMs = sortedMs.subarray(1).map((ms, at) => ms - sortedMs[at]);
  const usualMs = stepsMs.toSorted()[(stepsMs.length - 1) >> 1];
  // A daily time moves by an hour when clocks change.
  if (usualMs >= DAY_MS - HOUR_MS) return sortedMs.every((ms) => timeOfDay(ms + HOUR_MS) <= 2 * HOUR_MS);
  // Any two rows have a step.
  if (stepsMs.length === 1) return DAY_MS % usualMs === 0;
  const isUsual = (stepMs: number): boolean => Math.abs(stepMs - usualMs) <= STEP_TOLERANCE * usualMs;
  const midnights = [...sortedMs.keys()].filter((at) => timeOfDay(sortedMs[at]) === 0);
  // A series may have been daily for a stretch of time.
  const inStep = midnights.filter((at) => isUsual(stepsMs[at - 1]) || isUsual(stepsMs[at]) || stepsMs[at] === DAY_MS);
  return 2 * stepsMs.filter(isUsual).length > stepsMs.length && 2 * inStep.length > midnights.length;
}

/** Whether the rows use most times of a grid, such as whole hours, and midnight not much more often than the others. */
function fillsClock(timesMs: readonly number[]): boolean {
  const counts = new Map<number, number>();
  for (const ms of timesMs) counts.set(timeOfDay(ms), (counts.get(timeOfDay(ms)) ?? 0) + 1);
  const atMidnight = counts.get(0) ?? 0;
  const meanOfOthers = (timesMs.length - atMidnight) / (counts.size - 1);
  const isFilled = meanOfOthers >= 2 && counts.size >= (0.75 * DAY_MS) / gridOf(timesMs);
  // Three standard deviations of such a count are chance.
  return isFilled && atMidnight <= 2 * meanOfOthers + 3 * Math.sqrt(meanOfOthers);
}

/** The longest part of a day of which all times are multiples. */
function gridOf(timesMs: readonly number[]): number {
  return timesMs.reduce((gridMs, ms) => greatestCommonDivisor(gridMs, timeOfDay(ms)), DAY_MS);
}

function timeOfDay(ms: number): number {
  return ((ms % DAY_MS) + DAY_MS) % DAY_MS;
}
