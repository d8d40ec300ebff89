import { MARK_AGE_NS_MAX } from "../../model/market-event.ts";
import type { Nanos } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import type { Feature } from "./feature.ts";
import { OrderFlow, TradeFlow, Vwap } from "./flow-features.ts";
import { Ema, Sma } from "./moving-average.ts";
import { Macd, MacdSignal, Rsi } from "./oscillators.ts";
import { Atr, BollingerBand } from "./range-features.ts";
import { Return, Volatility } from "./return-features.ts";
import { StatisticsFeature } from "./statistics-feature.ts";
import { imbalanceOf, micropriceOf, midOf, spreadOf, TouchFeature } from "./touch-feature.ts";

/** Feature parameters; each kind takes a subset. */
export interface FeatureParameters {
  /** How long a step, or a bar, is. */
  readonly everyNs: Nanos;
  /** How many of them it looks back on. */
  readonly length: number;
  /** Lengths of a MACD's fast average and of its signal; `length` is the slow one's. */
  readonly fast: number;
  readonly signal: number;
  /** Standard deviations between a Bollinger band and the middle. */
  readonly deviations: number;
}

interface FeatureKind {
  /** Its input. */
  readonly reads: "quotes" | "trades" | "statistics";
  readonly unit: "ticks" | "lots" | "share" | "log" | "0-100";
  readonly meaning: string;
  /** Its parameters, with their defaults. */
  readonly takes: Partial<FeatureParameters>;
  readonly create: (parameters: FeatureParameters) => Feature;
}

const steps = (length: number): Pick<FeatureParameters, "everyNs" | "length"> => ({ everyNs: NS_PER_SECOND, length });

const table = {
  mid: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Halfway between the best prices.",
    takes: {},
    create: () => new TouchFeature(midOf),
  },
  spread: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Between the best prices.",
    takes: {},
    create: () => new TouchFeature(spreadOf),
  },
  microprice: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Best prices, each weighed with the size of the other side.",
    takes: {},
    create: () => new TouchFeature(micropriceOf),
  },
  imbalance: {
    reads: "quotes",
    unit: "share",
    meaning: "Best bid's size less the best ask's, over both: from -1 to 1.",
    takes: {},
    create: () => new TouchFeature(imbalanceOf),
  },
  orderFlow: {
    reads: "quotes",
    unit: "lots",
    meaning: "Order-flow imbalance: lots added to the best bid or removed from the best ask, less the opposite.",
    takes: steps(10),
    create: ({ length }) => new OrderFlow(length),
  },
  tradeFlow: {
    reads: "trades",
    unit: "share",
    meaning: "Taker buys less taker sells, over total volume: from -1 to 1.",
    takes: steps(10),
    create: ({ length }) => new TradeFlow(length),
  },
  vwap: {
    reads: "trades",
    unit: "ticks",
    meaning: "Volume-weighted average price of all trades.",
    takes: steps(60),
    create: ({ length }) => new Vwap(length),
  },
  return: {
    reads: "quotes",
    unit: "log",
    meaning: "Logarithm of the mid over the mid at the end of the step that many steps back.",
    takes: steps(60),
    create: ({ length }) => new Return(length),
  },
  volatility: {
    reads: "quotes",
    unit: "log",
    meaning: "Volatility per minute: the root mean square of the steps' returns, scaled to a minute.",
    takes: steps(60),
    create: ({ length, everyNs }) => new Volatility(length, everyNs),
  },
  sma: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Simple moving average.",
    takes: steps(20),
    create: ({ length }) => new Sma(length),
  },
  ema: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Exponential moving average: each bar weighs 2 / (length + 1), and the first one begins it.",
    takes: steps(20),
    create: ({ length }) => new Ema(length),
  },
  rsi: {
    reads: "quotes",
    unit: "0-100",
    meaning: "Relative strength index, with Wilder's averages; 50 where nothing has moved.",
    takes: steps(14),
    create: ({ length }) => new Rsi(length),
  },
  macd: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Fast less slow exponential moving average.",
    takes: { ...steps(26), fast: 12 },
    create: ({ fast, length }) => new Macd(fast, length),
  },
  macdSignal: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Exponential moving average of the MACD.",
    takes: { ...steps(26), fast: 12, signal: 9 },
    create: ({ fast, length, signal }) => new MacdSignal(fast, length, signal),
  },
  bollingerUpper: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Simple moving average and so many standard deviations, those of all the window's bars.",
    takes: { ...steps(20), deviations: 2 },
    create: ({ length, deviations }) => new BollingerBand(length, deviations),
  },
  bollingerLower: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Simple moving average less so many standard deviations.",
    takes: { ...steps(20), deviations: 2 },
    create: ({ length, deviations }) => new BollingerBand(length, -deviations),
  },
  atr: {
    reads: "quotes",
    unit: "ticks",
    meaning: "Average true range, with Wilder's average.",
    takes: steps(14),
    create: ({ length }) => new Atr(length),
  },
  markPrice: {
    reads: "statistics",
    unit: "ticks",
    meaning: "By which the venue values positions. Unknown after 30 s without a new one.",
    takes: {},
    create: () =>
      new StatisticsFeature((event) => (event.kind === "markPrice" ? event.markTicks : undefined), MARK_AGE_NS_MAX),
  },
  fundingRate: {
    reads: "statistics",
    unit: "share",
    meaning: "The next funding rate: the share of a position's value that longs pay shorts.",
    takes: {},
    create: () => new StatisticsFeature((event) => (event.kind === "fundingRate" ? event.rate : undefined)),
  },
  dayVolume: {
    reads: "statistics",
    unit: "lots",
    meaning: "The 24-hour volume that the venue reports.",
    takes: {},
    create: () => new StatisticsFeature((event) => (event.kind === "ticker" ? event.volumeLots : undefined)),
  },
  dayVwap: {
    reads: "statistics",
    unit: "ticks",
    meaning: "Volume-weighted average price of 24 hours, as the venue has it.",
    takes: {},
    create: () => new StatisticsFeature((event) => (event.kind === "ticker" ? event.vwapTicks : undefined)),
  },
} as const satisfies Record<string, FeatureKind>;

export type FeatureKindName = keyof typeof table;

/** Every kind of feature: the scenario's schema, the checks and the docs' table are made from it. */
export const FEATURE_KINDS: Readonly<Record<FeatureKindName, FeatureKind>> = table;
export const FEATURE_KIND_NAMES = Object.keys(table) as readonly FeatureKindName[];
