import { HOUR_MS, MONTH_MS, type Period, periodInUtc } from "../../core/bar-interval.ts";
import { firstFrom } from "../../core/first-from.ts";
import type { EquityPath } from "../../results/performance/equity-path.ts";

/** A first or last month that is shorter than this share would make months look safer than they are. */
const WHOLE_SHARE = 0.8;

/** How an account fared in a period, as if it had started then. Losses are negative fractions, measured at closes. */
export interface Span extends Period {
  readonly totalReturn: number;
  readonly drawdown: number;
  readonly peakMs: number;
  readonly bottomMs: number;
  /** From the start of an hour, or of a longer row, to its lowest close. */
  readonly worstHour: number;
  /** The same for a trading day, which is what the daily loss limit counts. */
  readonly worstDay: number;
}

/** The calendar months in UTC, of which the first and the last may be cut short. */
export function monthsOf({ startMs, endMs }: Period): Period[] {
  const months: Period[] = [];
  for (let fromMs = startMs; fromMs < endMs; fromMs = months[months.length - 1].endMs)
    months.push({ startMs: fromMs, endMs: Math.min(endMs, periodInUtc(fromMs, MONTH_MS).endMs) });
  return months;
}

/** Twelve months each, from the start. The last may be cut short. */
export function yearsOf(period: Period): Period[] {
  const months = monthsOf(period);
  return Array.from({ length: Math.ceil(months.length / 12) }, (_, year) => ({
    startMs: months[12 * year].startMs,
    endMs: months.at(12 * year + 11)?.endMs ?? period.endMs,
  }));
}

/** A span that ruin has cut short counts all the same. */
export function isWhole({ startMs, endMs, drawdown }: Span, months: number): boolean {
  return endMs - startMs >= WHOLE_SHARE * months * MONTH_MS || drawdown <= -1;
}

/** The last mark at or before a time; the start, if that is later. */
export function markAt({ timeMs }: EquityPath, atMs: number): number {
  return Math.max(0, firstFrom(timeMs, atMs + 1) - 1);
}

/** @param dayEndsMs when the account's trading days end */
export function spanOf(path: EquityPath, { startMs, endMs }: Period, dayEndsMs: readonly number[]): Span {
  const { timeMs, equity } = path;
  const first = markAt(path, startMs);
  const last = markAt(path, endMs);
  let peak = first;
  let deepest = { drawdown: 0, peakMs: timeMs[first], bottomMs: timeMs[first] };
  let hourEndMs = -Infinity;
  let dayEndMs = -Infinity;
  let hourStart = NaN;
  let dayStart = NaN;
  let worstHour = 0;
  let worstDay = 0;
  for (let mark = first + 1; mark <= last; mark++) {
    if (timeMs[mark] > hourEndMs) {
      hourEndMs = Math.ceil(timeMs[mark] / HOUR_MS) * HOUR_MS;
      hourStart = equity[mark - 1];
    }
    if (timeMs[mark] > dayEndMs) {
      dayEndMs = dayEndsMs[firstFrom(dayEndsMs, timeMs[mark])];
      dayStart = equity[mark - 1];
    }
    if (equity[mark] >= equity[peak]) peak = mark;
    const drawdown = equity[mark] / equity[peak] - 1;
    if (drawdown < deepest.drawdown) deepest = { drawdown, peakMs: timeMs[peak], bottomMs: timeMs[mark] };
    worstHour = Math.min(worstHour, equity[mark] / hourStart - 1);
    worstDay = Math.min(worstDay, equity[mark] / dayStart - 1);
    if (equity[mark] <= 0) break;
  }
  return { startMs, endMs, totalReturn: equity[last] / equity[first] - 1, ...deepest, worstHour, worstDay };
}
