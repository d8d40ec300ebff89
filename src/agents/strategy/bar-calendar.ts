import { DAY_MS, HOUR_MS, isInMonths, periodInUtc } from "../../core/bar-interval.ts";
import type { Period, PeriodOf } from "../../core/bar-interval.ts";

/** When a market has bars. */
export interface BarCalendar {
  readonly periodOf: PeriodOf;
  /** The first moment from `timeMs` on at which it trades; Infinity if it never does again. */
  readonly openFrom: (timeMs: number) => number;
  /** Where bars count from a session's opening: the length of the candles that make them up. */
  readonly partMs?: number;
}

export const ALWAYS_OPEN: BarCalendar = { periodOf: periodInUtc, openFrom: (timeMs) => timeMs };

/** The close of the first bar that ends after a time, and in which the market trades. */
export function nextCloseMs({ periodOf, openFrom }: BarCalendar, timeMs: number, intervalMs: number): number {
  const opensMs = openFrom(periodOf(timeMs, intervalMs).startMs);
  return opensMs === Infinity ? Infinity : periodOf(opensMs, intervalMs).endMs;
}

/** Where the last `count` whole bars before `toMs` begin. Breaks and weekends do not count. */
export function startOfPast(
  { periodOf, openFrom }: BarCalendar,
  { intervalMs, count, toMs, earliestMs }: Readonly<Record<"intervalMs" | "count" | "toMs" | "earliestMs", number>>,
): number {
  let fromMs = periodOf(toMs, intervalMs).startMs;
  for (let left = count; left > 0 && fromMs > earliestMs;) {
    const { startMs } = periodOf(fromMs - 1, intervalMs);
    if (openFrom(startMs) < fromMs) left--;
    fromMs = startMs;
  }
  return Math.max(fromMs, earliestMs);
}

/** The last bar that ends by a time and in which the market trades. */
export function barBefore({ periodOf, openFrom }: BarCalendar, timeMs: number, intervalMs: number): Period {
  let bar = periodOf(timeMs - 1, intervalMs);
  // A market that has ended never opens, and then any bar will do.
  while (openFrom(bar.startMs) >= bar.endMs && openFrom(bar.startMs) < Infinity)
    bar = periodOf(bar.startMs - 1, intervalMs);
  return bar;
}

/**
 * The length of the candles to ask an exchange for. Its candles are those of UTC, and no longer than weeks.
 * @param closeMs of one of the bars
 */
export function candleMsOf({ periodOf, partMs }: BarCalendar, intervalMs: number, closeMs: number): number {
  if (periodOf === periodInUtc) return isInMonths(intervalMs) ? DAY_MS : intervalMs;
  return partMs ?? [HOUR_MS, HOUR_MS / 4].find((lengthMs) => closeMs % lengthMs === 0) ?? HOUR_MS / 60;
}
