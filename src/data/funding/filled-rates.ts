// A column that was filled forward repeats each rate until the next payment, which shows how often its contract pays.
import { plural } from "../../core/figure-text.ts";
import { HOUR_MS, intervalText, timeText } from "../time/bar-time.ts";
import type { Reading } from "../formats/readings.ts";

/** The intervals at which exchanges pay, the longest first. */
export const INTERVALS_MS: readonly number[] = [8, 4, 2, 1].map((hours) => hours * HOUR_MS);
/** Real payments repeat a rate by chance, but not so many rates in a row equally often. */
const STREAK_MIN = 6;
/** Hourly snapshots of a running rate change between funding times in at least three of four cases. */
const STRAY_SHARE_MAX = 0.6;
/** What most exchanges charge for four hours in a calm market. For eight hours they charge twice as much. */
const FOUR_HOURS_RATE = 0.00005;

/** Payments in time order, with the place of each in its file. */
export type RateRows = Readonly<Record<"timeMs" | "rate" | "position", Float64Array>>;

/** Rows whose times are rounded to the hour. */
interface SteppedRows extends RateRows {
  readonly stepMs: number;
}

/** Logs where a stated interval would pay a rate several times, or pass over payments. */
export function checkStatedInterval(
  rows: SteppedRows,
  { log }: Reading,
  { intervalMs, shiftMs }: Readonly<Record<"intervalMs" | "shiftMs", number>>,
): void {
  const { timeMs, rate, position, stepMs } = rows;
  const stated = intervalText(intervalMs);
  const repeated = repeatedPayments(rows, Math.max(intervalMs, stepMs));
  if (repeated !== undefined) return log.add("interval", position[repeated.at], () => repeated.text);
  if (!(stepMs < intervalMs)) return;

  const changes = changesOf(rate);
  const strays = changes.filter((at) => (timeMs[at] - shiftMs) % intervalMs !== 0);
  // A running rate changes at any time. One that keeps to full hours, and often rests, was paid whenever it changed.
  const isOfPayments =
    (stepMs >= HOUR_MS && strays.length < changes.length * STRAY_SHARE_MAX) ||
    INTERVALS_MS.some((lengthMs) => lengthMs > stepMs && filledFrom(rows, lengthMs) !== undefined);
  if (strays.length > 0 && isOfPayments)
    return log.add(
      "interval",
      position[strays[0]],
      () =>
        `besides every ${stated}, the rate also changes at ${plural(strays.length, "other time")}, from ${timeText(timeMs[strays[0]])} on, and these are not paid`,
    );
  if (intervalMs > 4 * HOUR_MS && rate.filter((each) => each === FOUR_HOURS_RATE).length > rate.length / 2)
    log.add(
      "interval",
      position[rate.indexOf(FOUR_HOURS_RATE)],
      () => `most rates are 0.005%, which exchanges charge every 4h, but they are paid only every ${stated}`,
    );
}

/** The first row from which the rates change less often than they are paid, and the words for that. */
export function repeatedPayments(rows: RateRows, paidMs: number): { at: number; text: string } | undefined {
  for (const lengthMs of INTERVALS_MS.filter((each) => each > paidMs)) {
    const at = filledFrom(rows, lengthMs);
    if (at === undefined) continue;
    const from = timeText(rows.timeMs[at]);
    return {
      at,
      text: `from ${from} on, the rate changes only every ${intervalText(lengthMs)}, but is paid every ${intervalText(paidMs)}`,
    };
  }
  return undefined;
}

/** The first row of a stretch in which rates are repeated for this long. */
function filledFrom({ timeMs, rate }: RateRows, lengthMs: number): number | undefined {
  const changes = changesOf(rate);
  const lastsMs = (nth: number): number => timeMs[changes[nth + 1]] - timeMs[changes[nth]];
  const isRepeated = (nth: number): boolean => changes[nth + 1] - changes[nth] > 1 && lastsMs(nth) === lengthMs;
  let streak = 0;
  for (const nth of changes.keys()) {
    streak = isRepeated(nth) ? streak + 1 : 0;
    if (streak === STREAK_MIN) return changes[nth + 1 - STREAK_MIN];
  }
  // In a calm market, the base rate lasts for many payments and breaks each streak.
  const isOnGrid = changes.every((at) => (timeMs[at] - timeMs[changes[0]]) % lengthMs === 0);
  const repeatedCount = changes.filter((_, nth) => isRepeated(nth)).length;
  return isOnGrid && repeatedCount >= STREAK_MIN / 2 ? changes[0] : undefined;
}

/** The rows whose rate differs from the one before. */
function changesOf(rate: Float64Array): number[] {
  return [...rate.keys()].filter((at) => at > 0 && rate[at] !== rate[at - 1]);
}
