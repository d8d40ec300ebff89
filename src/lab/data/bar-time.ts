import type { Calendar } from "../../runs/performance/calendar.ts";
import { DAY_MS } from "../../core/bar-interval.ts";

export { DAY_MS, HOUR_MS, intervalText, parseInterval, WEEK_MS } from "../../core/bar-interval.ts";

/** `2024-01-02 09:30` in UTC, with seconds where there are any. */
export function timeText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace("T", " ")
    .replace(/(?::00\.000|\.000)?Z$/, "");
}

/** The instant of a local time. Of one that occurs twice when clocks go back, the first occurrence after `afterMs`. */
export function wallToUtc(calendar: Calendar, wallMs: number, afterMs = -Infinity): number {
  const early = wallMs - calendar.offsetMs(wallMs - DAY_MS);
  const late = wallMs - calendar.offsetMs(wallMs + DAY_MS);
  if (early === late || late + calendar.offsetMs(late) !== wallMs) return early;
  if (early + calendar.offsetMs(early) !== wallMs) return late;
  return early <= afterMs ? late : early;
}
