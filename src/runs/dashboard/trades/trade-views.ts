import type { RoundTrip, TrackFill } from "../../performance/track-record.ts";
import type { DecisionRecord } from "../../decisions/decision-record.ts";

// Trades as the page gets them. Times are milliseconds since the run's start; prices and quantities are plain numbers.

export interface TradeList {
  /** The Unix time of the run's start; null if it has no date. */
  readonly originMs: number | null;
  /** Open ones first, then by exit, newest first. */
  readonly trades: readonly TradeView[];
  /** A paper or live desk's profit over all its starts. */
  readonly curve?: readonly (readonly [timeMs: number, profit: number])[];
  /** What is missing, in sentences. */
  readonly problems: readonly string[];
}

/** It keeps its key when it closes. */
export interface TradeView extends RoundTrip {
  readonly key: string;
}

export interface TradeChart {
  /** Empty for an agent that does not trade on bars. */
  readonly candles: readonly Candle[];
  readonly exits: readonly ExitLevels[];
  readonly fills: readonly TrackFill[];
  /** Whether the middle of a long trade is left out. */
  readonly isCut: boolean;
  /** The question to an adviser whose answer has opened the trade. */
  readonly question?: DecisionRecord;
}

/** One agent in one market. */
export type Owner = Pick<TrackFill, "agent" | "instrument" | "venue">;

/** `timeMs` is its opening, and `lines` has the indicators and plots at its close. */
export interface Candle extends Readonly<
  Record<"timeMs" | "lengthMs" | "open" | "high" | "low" | "close" | "volume", number>
> {
  readonly lines: Readonly<Record<string, number>>;
  /** Only in a `StrategyChart`: it had closed before the strategy started. */
  readonly isWarmUp?: boolean;
}

/** The nearest stop and target from this time on. */
export interface ExitLevels {
  readonly timeMs: number;
  readonly stop?: number | undefined;
  readonly target?: number | undefined;
}

export type ChartRow = Owner & (Candle | ExitLevels);

/** `agent` is named as in `Moment.agents`, and `market` is an index. Without a time it asks for the present. */
export interface ChartQuery {
  readonly agent: string;
  readonly market: number;
  readonly timeMs?: number | undefined;
}

/** The latest candles that a strategy had seen in one market at some moment. */
export interface StrategyChart extends Pick<TradeChart, "candles" | "exits"> {
  /** The copy of the strategy that trades there. */
  readonly agent: string;
  /** The Unix time of the run's start. A simulation without a date starts on the first day of 1970. */
  readonly originMs: number;
  /** Whether the moment is too long ago for its source, so that only a replay has its candles. */
  readonly isForgotten: boolean;
}

export interface ChartSource {
  /** @returns undefined if that agent has no chart of that market */
  chart(query: ChartQuery): StrategyChart | undefined | Promise<StrategyChart | undefined>;
}

export interface TradeSource {
  list(desk: string | null): TradeList | Promise<TradeList>;
  chart(trade: TradeView, desk: string | null): TradeChart | Promise<TradeChart>;
}
