import type { TradeIndex } from "../../charts/trade-index.ts";
import type { ExitLevels, RoundTrip, TrackFill } from "../../../results/performance/track-record.ts";
import type { DecisionRecord } from "../../decisions/decision-record.ts";

// Trades as the page gets them. Times are milliseconds since the run's start; prices and quantities are plain numbers.

/** Which trades a list has. Each word of `search` must be found in a trade's names, or in its dates. */
export interface TradeQuery {
  /** `latest` has the open ones first, and is the default. */
  readonly order?: "latest" | "best" | "worst";
  readonly search?: string;
  /** A swarm's member, or an agent that belongs to none. */
  readonly member?: string;
  /** The place at which the page begins, from 0. */
  readonly first?: number;
}

/** One trade: by its key, or else the one to which a fill belongs. Without `agent` that fill may be anyone's. */
export interface TradeChoice {
  readonly key?: string;
  readonly fill?: Pick<TrackFill, "timeMs" | "instrument" | "venue"> & { readonly agent: string | undefined };
  /** Of a hedged pair, from 0. */
  readonly leg?: number;
}

/** One page of the trades that a query asks for. */
export interface TradeList {
  /** The Unix time of the run's start; null if it has no date. */
  readonly originMs: number | null;
  /** On all pages. */
  readonly count: number;
  readonly first: number;
  /** They lack their `exits`, which come with a chart. */
  readonly trades: readonly TradeView[];
  readonly members: readonly string[];
  /** A paper or live desk's profit over all its starts. */
  readonly curve?: readonly (readonly [timeMs: number, profit: number])[];
  /** What is missing, in sentences. */
  readonly problems: readonly string[];
}

/** A trade with the chart of one of its legs. */
export interface ShownTrade extends TradeChart {
  readonly trade: TradeView;
  readonly leg: number;
  /** In the list of the same query; -1 if that leaves it out. */
  readonly place: number;
}

/** It keeps its key when it closes. */
export interface TradeView extends RoundTrip {
  readonly key: string;
}

export interface TradeChart {
  /** Empty for an agent that does not trade on bars. */
  readonly candles: readonly Candle[];
  readonly exits: readonly ExitLevels[];
  readonly fills: readonly ChartFill[];
  /** Whether the middle of a long trade is left out. */
  readonly isCut: boolean;
  /** The question to an adviser whose answer has opened the trade. */
  readonly question?: DecisionRecord;
}

export type ChartFill = Pick<TrackFill, "timeMs" | "side" | "price" | "qty" | "exit">;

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

/** All trades of a run: the closed ones in order of exit, then the open ones. */
export interface Trades extends Pick<TradeList, "originMs" | "members" | "curve" | "problems"> {
  readonly index: TradeIndex;
  readonly at: (place: number) => RoundTrip;
}

export interface TradeSource {
  trades(desk: string | null): Trades | Promise<Trades>;
  /** @param leg a trade in one market */
  chart(leg: RoundTrip, desk: string | null): TradeChart | Promise<TradeChart>;
}
