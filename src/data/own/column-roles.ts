import { columnKey } from "../../store/import/delimited-text.ts";
import type { Cell } from "./cells.ts";
import { isStampLike } from "./stamp-text.ts";

/** Column keys, the most trusted first. */
const TIME_NAMES = [
  /^(?:timestamp|datetime|opentime|timeopen|starttime|unix(?:time)?|tsevent)(?:utc|[mun]?s)?$/,
  /^(?:date|datum|tradedate|observationdate)(?:utc)?$/,
  /^(?:(?:gmt|local|utc|close)?time(?:utc|[mun]?s)?|openms|periodend)$/,
];
/** What sources call their `known_at`. */
const PUBLICATION_NAME =
  /^(?:publish(?:ed)?|publication|released?|available|fil(?:ed|ing)|announce(?:d|ment))(?:at|date|time)$/;
/** These may as well name a figure, so their first cell decides. */
const LOOSE_TIME_NAME = /^(?:day|week|month|quarter|period|ts?|d[st]|epoch|index|indexlevel\d)$|(?:date|time|edat)$/;

/** Where a table of own data says when and for whom. -1 for a column that it lacks. */
export interface ColumnRoles {
  readonly time: number;
  /** The time of day, beside a date. */
  readonly clock: number;
  readonly knownAt: number;
  readonly symbol: number;
  /** Whether rows are candles that bear the time of their opening. */
  readonly areCandles: boolean;
  /** Whether the time is named after a close or an event, as `close_time` and `created_at` are. It then begins no period. */
  readonly isMoment: boolean;
  /** Whether the time is named `week`. */
  readonly namesWeeks: boolean;
}

export function isKnownAt(name: string): boolean {
  return /^known(?:at(?:utc|[mun]?s)?|ms)$/.test(columnKey(name));
}

/** Whether a column is named as those of news are. */
export function isTextName(name: string): boolean {
  return /^(?:headline|title|text|news|tweet|post|message|summary|body|content)s?$/.test(columnKey(name));
}

/** The columns with the time of an article's writing or editing that were passed over. */
export function otherTimeNames(names: readonly string[], { time, knownAt }: ColumnRoles): string[] {
  const others = names.filter((_, at) => at !== time && at !== knownAt);
  return others.filter((name) => /^(?:created|updated|modified|published)at$/.test(columnKey(name)));
}

export function rolesOf(names: readonly string[], firstRow: readonly Cell[]): ColumnRoles {
  const keys = names.map((name) => columnKey(name));
  const knownAt = knownAtAmong(names, keys);
  const holdsTime = (at: number): boolean => at !== knownAt && isStampLike(String(firstRow[at] ?? ""));
  const named = TIME_NAMES.map((name) => keys.findIndex((key) => name.test(key)));
  const candidates = [
    // Beside a date, a whole time says more.
    ...named.filter((at) => holdsTime(at) && /:|^\d{9}/.test(String(firstRow[at]))),
    ...named,
    keys.findIndex(
      (key, at) => at !== knownAt && LOOSE_TIME_NAME.test(key) && (firstRow.length === 0 || holdsTime(at)),
    ),
    // pandas writes its index first, under any name or none.
    holdsTime(0) ? 0 : -1,
    keys.indexOf("year"),
    knownAt,
    keys.findIndex((key, at) => key.endsWith("published") && (firstRow.length === 0 || holdsTime(at))),
    keys.indexOf("timepublished"),
  ];
  const time = candidates.find((at) => at >= 0) ?? -1;
  const timeKey = keys[time] ?? "";
  const hasPrices = ["open", "high", "low", "close"].every((key) => keys.includes(key));
  return {
    time,
    clock: keys.findIndex((key, at) => key === "time" && at !== time && /^\d\d?:\d\d/.test(String(firstRow[at]))),
    knownAt,
    symbol:
      ["symbol", "ticker", "pair", "instrument", "market", "asset"]
        .map((key) => keys.indexOf(key))
        // A factor model has a figure named market.
        .find((at, rank) => at >= 0 && (rank < 4 || /^[a-z]/i.test(String(firstRow[at] ?? "")))) ?? -1,
    areCandles: timeKey.includes("open") || (hasPrices && !timeKey.startsWith("close")),
    namesWeeks: timeKey === "week",
    isMoment: /^(?:close|end|known|release)|published|(?:edat|end|ending)$/.test(timeKey),
  };
}

/** The column that says when each row was known; -1 if there is none. Where it is the only time, it stays the time of the row. */
function knownAtAmong(names: readonly string[], keys: readonly string[]): number {
  const stated = names.findIndex((name) => isKnownAt(name));
  if (stated >= 0) return stated;
  const hasTime = keys.some(
    (key) => TIME_NAMES.some((name) => name.test(key)) || /^(?:week|month|quarter|period)$/.test(key),
  );
  const published = hasTime ? keys.findIndex((key) => PUBLICATION_NAME.test(key)) : -1;
  if (published >= 0 || !names.some((name) => isTextName(name))) return published;
  // A file has only the last version of an edited text.
  const hasFirstTime = hasTime || keys.some((key) => /^(?:created|published)at$/.test(key));
  return hasFirstTime ? keys.findIndex((key) => /^(?:updated|modified)at$/.test(key)) : -1;
}
