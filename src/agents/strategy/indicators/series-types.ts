import type { Bar } from "../../bar.ts";
import type { BarSource } from "./sources.ts";
import type { INDICATORS, IndicatorKind, IndicatorName } from "./indicator-table.ts";
import type { Market } from "../../market.ts";
import type { KnownText } from "../own-column.ts";

type Value = { value: number };

/** The lines of a series at one bar. In arithmetic and comparisons it stands for its `value`. */
export type SeriesPoint<Lines = Value> = Readonly<Lines> & { valueOf(): number };

/** A series, with its lines at the last closed bar. All are NaN until it is ready. */
export type Indicator<Lines = Value> = SeriesPoint<Lines> & {
  readonly isReady: boolean;
  /** The same as `ago(1)`. */
  readonly previous: SeriesPoint<Lines>;
  /** Its lines so many of its own bars back. */
  ago(bars: number): SeriesPoint<Lines>;
  /** One of its lines, as a series of its own. */
  line(name: keyof Lines): Indicator;
  /** True at the one close at which it has risen above a series or a fixed level. */
  crossedAbove(other: Indicator | number): boolean;
  crossedBelow(other: Indicator | number): boolean;
};

/** A series of the user's own data. */
export type ColumnSeries = Indicator & {
  /** The time from when its value became known until this close. NaN before the first value. */
  readonly ageMs: number;
};

/** A column of text in your own data, such as headlines. */
export interface Texts {
  /** Up to `count` of the newest texts that were known at the last close, oldest first. `count` is at most 1,000. */
  last(count: number, options?: LastTextsOptions): KnownText[];
}

export interface LastTextsOptions {
  /** Only texts that are younger than this, such as "1d". With "bar", those since the previous bar, also over a weekend. */
  readonly within?: string;
}

export interface TextsOptions {
  /** By default the setup's `market`. */
  readonly market?: Market | string;
  /** Denies entries once no text has come for so long, such as "12h". By default silence is no fault. */
  readonly staleAfter?: string;
}

export interface SeriesOptions {
  /** By default that of the `source`, or else the setup's `market`. */
  readonly market?: Market | string;
  /** A multiple of the strategy's interval, or months such as "1mo". The value changes when such a bar closes. */
  readonly interval?: string;
}

export interface IndicatorOptions extends SeriesOptions {
  /** A price of the bar, its volume, or another series. */
  readonly source?: BarSource | Indicator;
  /** Divides a standard deviation by n - 1, as pandas does. */
  readonly sample?: boolean;
}

export interface ColumnOptions extends SeriesOptions {
  /** The age from which it is stale and denies entries, such as "36h". By default it follows from the gaps between its rows. */
  readonly staleAfter?: string;
}

/** True counts as 1 and false as 0. NaN, an infinity or undefined means that the bar has no value. */
export type SeriesFunction = (bar: Bar) => number | boolean | SeriesPoint | undefined;

/**
 * Each call takes the indicator's parameters, as far as they differ from the defaults, and then options.
 * All indicators are listed in docs/reference/indicators.md.
 * @example
 * const rsi = indicators.rsi(14);
 * const weeklyTrend = indicators.sma(20, { interval: "1w" });
 */
export type Indicators = {
  readonly [Name in IndicatorName]: (
    ...parameters: number[] | [...number[], IndicatorOptions]
  ) => (typeof INDICATORS)[Name] extends IndicatorKind<infer Lines extends object> ? Indicator<Lines> : Indicator;
} & {
  /** A series from a function of each bar, which may read the series declared before it. */
  readonly series: (name: string, compute: SeriesFunction, options?: SeriesOptions) => Indicator;
  /** A further column of the candles or of `--extra-data`, as it was known at each close. */
  readonly column: (name: string, options?: ColumnOptions) => ColumnSeries;
  /** A column of text in `--extra-data`. Each row is an event, which shows from the time at which it was known. */
  readonly texts: (name: string, options?: TextsOptions) => Texts;
  /** The last funding rate paid before each close. */
  readonly fundingRate: (options?: SeriesOptions) => Indicator;
  /** The sum of the funding rates paid within each bar, and 0 for a bar without a payment. */
  readonly fundingPaid: (options?: SeriesOptions) => Indicator;
};
