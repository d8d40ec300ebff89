import { dayNumberOf } from "./iso-time.ts";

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

/** Stands for a calendar month where an interval is expected: the mean length of one, which no other interval has. */
export const MONTH_MS = 2_629_746_000;

/** Like `parseInterval`, and also reads months such as `1mo`. */
export function parseBarLength(text: string): number | undefined {
  return /^[1-9]\d?mo$/.test(text) ? Number.parseInt(text, 10) * MONTH_MS : parseInterval(text);
}

export function barLengthText(lengthMs: number): string {
  return lengthMs > 0 && lengthMs % MONTH_MS === 0 ? `${lengthMs / MONTH_MS}mo` : intervalText(lengthMs);
}

/** Weeks begin on Monday, four days after the epoch. */
export function startOfBar(timeMs: number, intervalMs: number): number {
  const offsetMs = intervalMs % WEEK_MS === 0 ? 4 * DAY_MS : 0;
  return Math.floor((timeMs - offsetMs) / intervalMs) * intervalMs + offsetMs;
}

/** The bar of that length around an instant. */
export type PeriodOf = (timeMs: number, lengthMs: number) => { readonly startMs: number; readonly endMs: number };

export const periodInUtc: PeriodOf = (timeMs, lengthMs) => {
  if (lengthMs % MONTH_MS === 0) return monthsAround(timeMs, lengthMs / MONTH_MS);
  const startMs = startOfBar(timeMs, lengthMs);
  return { startMs, endMs: startMs + lengthMs };
};

/** Months are counted from January 1970, so three of them make a quarter. */
function monthsAround(timeMs: number, months: number): ReturnType<PeriodOf> {
  // The mean length of a month misses by a few days at most.
  let month = Math.floor(timeMs / MONTH_MS) + 1;
  while (startOfMonth(month) > timeMs) month--;
  const first = Math.floor(month / months) * months;
  return { startMs: startOfMonth(first), endMs: startOfMonth(first + months) };
}

function startOfMonth(month: number): number {
  const years = Math.floor(month / 12);
  return dayNumberOf(1970 + years, month - 12 * years + 1, 1) * DAY_MS;
}
