import { dayNumberOf } from "./iso-time.ts";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
export const WEEK_MS = 7 * DAY_MS;
/** Stands for a calendar month where an interval is expected: the mean length of one, which no other interval has. */
export const MONTH_MS = 2_629_746_000;
const MONTHS_MAX = 99;
const UNITS = [
  ["mo", MONTH_MS],
  ["w", WEEK_MS],
  ["d", DAY_MS],
  ["h", HOUR_MS],
  ["m", 60_000],
  ["s", 1_000],
  ["ms", 1],
] as const;

/** What `parseInterval` reads, for errors. */
export const AN_INTERVAL = "a length such as 15m, 4h, 1d, 1w or 1mo";

/** Reads the length of a bar. `1M` is refused, since it is a month to some and a minute to others. */
export function parseInterval(text: string): number | undefined {
  const [, count, name] = /^([1-9]\d{0,5}) ?([a-zHDW]+)$/.exec(text) ?? ["", "", ""];
  const size = UNITS.find(([unit]) => unit === name.toLowerCase().replace("min", "m"))?.[1];
  if (size === undefined || (size === MONTH_MS && Number(count) > MONTHS_MAX)) return undefined;
  return Number(count) * size;
}

/** For a time that passes from any moment on, which a calendar month cannot measure. */
export function parseFixedInterval(text: string): number | undefined {
  return text.endsWith("mo") ? undefined : parseInterval(text);
}

/** `90m`, `4h`, `1d`, `3mo`: the largest unit that fits exactly. */
export function intervalText(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms >= each && ms % each === 0) ?? ["ms", 1];
  return `${ms / size}${unit}`;
}

export function isInMonths(lengthMs: number): boolean {
  return lengthMs % MONTH_MS === 0;
}

/** Whether bars of a length are days, weeks or months. */
export function isWholeDays(lengthMs: number): boolean {
  return isInMonths(lengthMs) || lengthMs % DAY_MS === 0;
}

/** Whether a file's rows are months. Their length is the most frequent step between them. */
export function areMonths(rowMs: number): boolean {
  return rowMs >= 28 * DAY_MS && rowMs <= 31 * DAY_MS;
}

/** Whether bars of one length consist of whole rows of another. */
export function makesBars(rowMs: number, barMs: number): boolean {
  if (isInMonths(barMs) && !isInMonths(rowMs)) return DAY_MS % rowMs === 0 || areMonths(rowMs);
  return barMs % rowMs === 0;
}

/** Weeks begin on Monday, four days after the epoch. */
export function startOfBar(timeMs: number, intervalMs: number): number {
  const offsetMs = intervalMs % WEEK_MS === 0 ? 4 * DAY_MS : 0;
  return Math.floor((timeMs - offsetMs) / intervalMs) * intervalMs + offsetMs;
}

/** Unix milliseconds; the end is excluded. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The bar of that length around an instant. */
export type PeriodOf = (timeMs: number, lengthMs: number) => Period;

export const periodInUtc: PeriodOf = (timeMs, lengthMs) => {
  if (isInMonths(lengthMs)) return monthsAround(timeMs, lengthMs / MONTH_MS);
  const startMs = startOfBar(timeMs, lengthMs);
  return { startMs, endMs: startMs + lengthMs };
};

/** Months are counted from January 1970, so three of them make a quarter. */
function monthsAround(timeMs: number, months: number): Period {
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
