import type { Calendar } from "../../runs/performance/calendar.ts";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const WEEK_MS = 7 * DAY_MS;
const UNITS = [
  ["w", WEEK_MS],
  ["d", DAY_MS],
  ["h", HOUR_MS],
  ["m", 60_000],
  ["s", 1_000],
  ["ms", 1],
] as const;

/** `2024-01-02 09:30` in UTC, with seconds where there are any. */
export function timeText(ms: number): string {
  return new Date(ms)
    .toISOString()
    .replace("T", " ")
    .replace(/(?::00\.000|\.000)?Z$/, "");
}

/** `90m`, `4h`, `1d`: the largest unit that fits exactly. */
export function intervalText(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / size}${unit}`;
}

export function parseInterval(text: string): number | undefined {
  const [, count, name] = /^([1-9]\d{0,5}) ?([a-zHDW]+)$/.exec(text) ?? ["", "", ""];
  const size = UNITS.find(([unit]) => unit === name.toLowerCase().replace("min", "m"))?.[1];
  return size === undefined ? undefined : Number(count) * size;
}

/** The instant of a local time. Of one that occurs twice when clocks go back, the first occurrence after `afterMs`. */
export function wallToUtc(calendar: Calendar, wallMs: number, afterMs = -Infinity): number {
  const early = wallMs - calendar.offsetMs(wallMs - DAY_MS);
  const late = wallMs - calendar.offsetMs(wallMs + DAY_MS);
  if (early === late || late + calendar.offsetMs(late) !== wallMs) return early;
  if (early + calendar.offsetMs(early) !== wallMs) return late;
  return early <= afterMs ? late : early;
}
