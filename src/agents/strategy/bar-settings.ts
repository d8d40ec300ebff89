import { parseInterval } from "../../core/bar-interval.ts";
import { fields, numberThat, optional, valueThat } from "../guard/shape.ts";
import { PAST_BARS_MAX } from "./strategy-port.ts";
import { BOOK_SETTINGS, type BookSettings } from "./books/book-settings.ts";
import type { LoadedAdvisers } from "../advice/adviser.ts";

/** A strategy's `export const bars`. */
export interface BarSettings {
  /** Such as "1h". `--interval` and a scenario's `barInterval` override it. */
  readonly interval?: string;
  /** How many bars it must have seen before its first decision. Indicators add their own need. */
  readonly warmUp?: number;
  /** Longer intervals that `agent.history` is asked for. Those of indicators need not be listed. */
  readonly intervals?: readonly string[];
  /** How many bars `agent.history` keeps: by default 500, and always more than `warmUp`. */
  readonly history?: number;
  /** Bars from before the warm-up that are loaded for `agent.history` and `ago`. By default as many as `history`. */
  readonly preload?: number;
  /** Markets that it reads and does not trade. */
  readonly watch?: readonly string[];
  /** The universe of `onBars`; by default all markets of the venue or of the data. */
  readonly symbols?: readonly string[];
  /** Default 1. Raise it when `agent.state` changes its form. */
  readonly stateVersion?: number;
  /** Converts the saved state of another version. */
  readonly migrate?: (state: unknown, version: number) => unknown;
  /** The file's `export const books`, which travels with these. */
  readonly books?: BookSettings;
  /** The same for its `advisers`, once they are checked. */
  readonly advisers?: LoadedAdvisers;
}

const isInterval = (value: unknown): boolean => typeof value === "string" && parseInterval(value) !== undefined;

export const INTERVAL = optional(valueThat('a length such as "15m", "4h", "1d" or "1mo"', isInterval));
export const COUNT = optional(
  numberThat(`a whole number up to ${PAST_BARS_MAX}`, (n) => Number.isInteger(n) && n >= 0 && n <= PAST_BARS_MAX),
);

export const BAR_SETTINGS = fields<BarSettings>({
  interval: INTERVAL,
  warmUp: COUNT,
  intervals: optional(valueThat('a list such as ["1d"]', (list) => Array.isArray(list) && list.every(isInterval))),
  history: COUNT,
  preload: COUNT,
  watch: optional(
    valueThat("a list of symbols", (list) => Array.isArray(list) && list.every((each) => typeof each === "string")),
  ),
  symbols: optional(valueThat("a list of symbols", (list) => Array.isArray(list) && list.length > 0)),
  stateVersion: optional(numberThat("a whole number", Number.isInteger)),
  books: optional(BOOK_SETTINGS),
  advisers: optional(valueThat("an export of its own", areLoadedAdvisers)),
  migrate: optional(valueThat("a function", (value) => typeof value === "function")),
});

/** The symbols of `watch`, from settings that have not been checked yet. */
export function watchedSymbols(settings: BarSettings | undefined): string[] {
  return Array.isArray(settings?.watch) ? [...new Set(settings.watch.map(String))] : [];
}

/** The advisers, from settings that have not been checked yet. */
export function advisersIn(settings: BarSettings | undefined): LoadedAdvisers | undefined {
  return areLoadedAdvisers(settings?.advisers) ? settings?.advisers : undefined;
}

function areLoadedAdvisers(value: unknown): boolean {
  return (value as LoadedAdvisers | null | undefined)?.byName instanceof Map;
}

/** For a symbol that a strategy reads and the run lacks. */
export function absentMarketText(symbol: string, symbols: readonly string[]): string {
  const listed = symbols.length > 10 ? `one of ${symbols.length} symbols such as ${symbols[0]}` : symbols.join(", ");
  return `expected ${listed}, found ${JSON.stringify(symbol)}; add it to the run (in a backtest with another --data)`;
}
