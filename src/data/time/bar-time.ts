export { DAY_MS, HOUR_MS, intervalText, parseInterval, WEEK_MS } from "../../core/bar-interval.ts";

/** `2024-01-02 09:30` in UTC, with seconds where there are any. */
export function timeText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace("T", " ")
    .replace(/(?::00\.000|\.000)?Z$/, "");
}
