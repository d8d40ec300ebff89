import { UserError } from "../../core/errors.ts";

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

/** Converts between UTC and a zone's wall clock. Asking `Intl` is slow, so it is asked about once a week of data. */
export class WallClock {
  readonly #format: Intl.DateTimeFormat | undefined;
  readonly #offsets = new Map<number, number>();

  /** @throws {UserError} for an unknown zone */
  constructor(timeZone: string) {
    try {
      if (timeZone !== "UTC") this.#format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
    } catch {
      throw new UserError(
        `time zone: expected a name such as America/New_York or UTC, found ${JSON.stringify(timeZone)}`,
      );
    }
  }

  offsetMs(utcMs: number): number {
    if (this.#format === undefined) return 0;
    // Clocks change on a quarter of an hour, and not twice in a week.
    const quarter = Math.floor(utcMs / 900_000);
    const week = Math.floor(quarter / 672) * 672;
    const offset = this.#ask(week);
    return offset === this.#ask(week + 672) ? offset : this.#ask(quarter);
  }

  /** Of a time that occurs twice when clocks go back, gives the first occurrence after `afterMs`. */
  toUtc(wallMs: number, afterMs = -Infinity): number {
    const early = wallMs - this.offsetMs(wallMs - DAY_MS);
    const late = wallMs - this.offsetMs(wallMs + DAY_MS);
    if (early === late || late + this.offsetMs(late) !== wallMs) return early;
    if (early + this.offsetMs(early) !== wallMs) return late;
    return early <= afterMs && late !== afterMs ? late : early;
  }

  #ask(quarter: number): number {
    let offset = this.#offsets.get(quarter);
    if (offset === undefined) {
      const [, sign, hours = "0", minutes = "0"] =
        /GMT([-+])(\d\d):(\d\d)/.exec(this.#format?.format(quarter * 900_000) ?? "") ?? [];
      offset = (sign === "-" ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * 60_000);
      this.#offsets.set(quarter, offset);
    }
    return offset;
  }
}
