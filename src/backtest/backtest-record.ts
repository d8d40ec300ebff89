// What a backtest takes, and what it gives.
import type { AgentAccount } from "../agents/agent-account.ts";
import type { LimitTexts } from "../desk/model/limits.ts";
import type { TrackRecord } from "../results/performance/track-record.ts";
import type { ComputedTables } from "./host/backtest-tables.ts";
import type { BacktestCounts } from "./results/describe-backtest.ts";
import type { InstrumentSummary } from "./instruments/describe-instruments.ts";
import type { CandleTrader } from "./settings.ts";
import type { Sleeve } from "./engine/sleeve.ts";
import type { OpenColumn } from "../agents/strategy/own-column.ts";
import type { BacktestOptions as StageOptions, Stage } from "./engine/stage.ts";
import type { VenueSummary } from "./venues/backtest-venues.ts";
import type { ShortMargin } from "./portfolio/short-margin.ts";
import type { RateSummary } from "./ticks/order-rate.ts";
import type { AdviserSummary } from "../results/performance/findings/advisers.ts";
import type { Askers } from "./model-calls/answers.ts";

export interface BacktestOptions extends StageOptions, Askers {
  /** The number of a further run of `--repeat`, whose questions are asked anew. The first run has none. */
  readonly repeat?: number | undefined;
  /** In place of the columns that came with the bars. */
  readonly openColumn?: OpenColumn | undefined;
  /** Receives the tables of the strategy, or of each member that is one. */
  readonly onTables?: ((tables: ComputedTables) => void) | undefined;
  /** Receives the strategy, or each member, before its agents start. */
  readonly onStage?: ((stage: Stage, sleeves: readonly Sleeve[]) => void) | undefined;
  /** For a swarm with `traders`. It comes with the inputs, so that other backtests need not load the AI trader. */
  readonly castingOf?: ((trader: CandleTrader) => Pick<BacktestOptions, "cast" | "accountOf">) | undefined;
  /** Makes `agent.desk.account` for the agent of `cast`. */
  readonly accountOf?: ((stage: Stage, sleeves: readonly Sleeve[]) => AgentAccount) | undefined;
}

export interface BacktestRecord extends TrackRecord {
  readonly counts: BacktestCounts;
  /** The loss limits that `paper` and `live` would add to the stated ones. They did not hold in this run. */
  readonly defaultLimits: LimitTexts;
  readonly instruments: readonly InstrumentSummary[];
  /** If the strategy declares any. */
  readonly advisers?: readonly AdviserSummary[];
  /** If the data names venues. */
  readonly venues?: readonly VenueSummary[];
  /** Of several venues, each that was net short, when its margin was tightest. */
  readonly shortMargins?: readonly ShortMargin[];
  /** The opening of the first candle in which an account would be liquidated with all positions at their worst prices. */
  readonly marginBreachMs?: number;
  /** Length of the agent's bars. */
  readonly barMs: number;
  /** Whether the agent ran at every event. */
  readonly hasTicks: boolean;
  /** On ticks: how many changes of the order books were played. */
  readonly bookFrames?: number;
  /** On ticks, by venue. */
  readonly orderRates?: readonly RateSummary[];
  /** Whether it gets the rows before its start. */
  readonly isWarmed?: boolean;
  /** What it reads besides the rows that it trades. Of a swarm, the most that a member does. */
  readonly history: {
    /** Of each market before a start, and those of them that reach its handlers. */
    readonly loadedBars: number;
    readonly warmUpBars: number;
    /** The symbols that it only reads. */
    readonly watched: readonly string[];
  };
  /** The columns of the user's own making that it has read. */
  readonly ownColumns?: readonly string[];
  /** All columns of numbers that it has read, also a vendor's. */
  readonly readColumns?: readonly string[];
  /** The columns that were read as text. */
  readonly ownTexts?: readonly string[];
}
