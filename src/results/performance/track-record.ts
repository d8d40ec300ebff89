import type { Finding } from "../../model/finding.ts";
import type { ReportTable } from "../report/table.ts";
import type { CalendarOptions } from "../../core/calendar.ts";
import type { LimitTimes } from "./default-limit-watch.ts";
import type { Figure, Performance } from "./figure-types.ts";
import type { LimitTexts } from "../../desk/model/limits.ts";
import type { PlotColumns } from "./plot-columns.ts";
import type { PlotPoint } from "../../agents/strategy/strategy-port.ts";
import type { ExitReason } from "../../desk/model/order-label.ts";
import type { MakerTrack } from "./maker/maker-result.ts";

/**
 * What a strategy did in a run of any kind, as plain data that can pass between threads. `TrackRecorder` builds it.
 * Times are Unix milliseconds. Prices, quantities and money are in ordinary units (61800.5), not ticks and lots.
 */
export interface TrackRecord extends TrackSetup, TrackDetails {
  readonly endMs: number;
  /** The start, then the close of each day. Statistics are computed from it. */
  readonly daily: EquitySeries;
  /** The marks, thinned to a few thousand for charts. */
  readonly curve: EquitySeries;
  /** The five deepest, measured over every mark. */
  readonly drawdowns: readonly Drawdown[];
  readonly longestDrawdownMs: number;
  readonly defaultLimitsMs?: LimitTimes | undefined;
  /** The benchmark's deepest drawdown, over the same marks. */
  readonly benchmarkDrawdown?: number | undefined;
  readonly fills: readonly TrackFill[];
  /** Closed trades, in order of exit. */
  readonly trades: readonly RoundTrip[];
  /** Positions left at the end, valued at the last price. */
  readonly openTrades: readonly RoundTrip[];
  /** Charges that belong to no trade, such as model costs, by agent. */
  readonly overheads: ReadonlyMap<string, number>;
  readonly costs: Costs;
}

export interface TrackSetup {
  readonly currency: string;
  readonly startingCash: number;
  readonly startMs: number;
  /** UTC and 365 days a year by default. */
  readonly calendar?: CalendarOptions | undefined;
  /** What cash earns in a year, and so the risk-free rate. 0 by default. */
  readonly cashRate?: number | undefined;
}

/** What the report says about the run. Amend a record by spreading: `{ ...record, findings }`. */
export interface TrackDetails {
  /** The strategy's name. */
  readonly name: string;
  readonly mode: "backtest" | "simulation" | "recording" | "paper" | "live";
  /** The instrument whose price came with the marks: the benchmark. */
  readonly instrument: string;
  /** A subtitle, such as "BTCUSDT, 1h bars". */
  readonly market?: string | undefined;
  /** True if times count from a day without a date, as in a simulated market. */
  readonly isUndated?: boolean | undefined;
  readonly parameters?: Readonly<Record<string, unknown>> | undefined;
  /** Rows of name and text: fill rules, fees, the data file and its hash, the command. */
  readonly assumptions?: readonly (readonly [string, string])[] | undefined;
  /** Results of reruns and data checks. Each replaces the report's own finding with the same `check`. */
  readonly findings?: readonly Finding[] | undefined;
  /** Further tables of the report, such as an AI trader's baselines. */
  readonly tables?: readonly ReportTable[] | undefined;
  /** What agents gave to `plot`. */
  readonly plots?: readonly PlotPoint[] | undefined;
  /** The same in a fraction of the memory, in place of `plots`. */
  readonly plotColumns?: PlotColumns | undefined;
  /** Interest on cash, which the equity includes. */
  readonly interest?: number | undefined;
  /** Set if the record starts after a warm-up: when that began, and the `--from` that skips it. */
  readonly warmUp?: { readonly sinceMs: number; readonly from: string } | undefined;
  /** By instrument, where markets may have other trading days than the account. */
  readonly marketCalendars?: ReadonlyMap<string, CalendarOptions> | undefined;
  /** Of a portfolio. */
  readonly weights?: WeightSeries | undefined;
  /** Of a swarm, whose other figures describe the sum. */
  readonly members?: readonly MemberTrack[] | undefined;
  /** Where the run had order books. */
  readonly maker?: MakerTrack | undefined;
  /** The gain on positions in two pools that offset each other. The equity counts each as closed in its own pool. */
  readonly lockedInGain?: number | undefined;
  /** Set if prices are made up: one sentence on how, with which every view of the results begins. */
  readonly madeUp?: string | undefined;
  /** Labels that every view of the results must show, such as "scripted stand-in". */
  readonly stamps?: readonly string[] | undefined;
  /** Risk limits that were broken, and liquidations. */
  readonly limitsBroken?: number | undefined;
  /** The variants tried on the same market, including this one. See `countTrials`. */
  readonly trials?: Trials | undefined;
  /** Set where the default loss limits of a desk would change a backtest's result. */
  readonly limited?: LimitedRerun | undefined;
}

/** The same backtest under the default loss limits of `paper` and `live`. */
export interface LimitedRerun {
  /** The defaults that held in it, besides the stated limits. */
  readonly limits: LimitTexts;
  readonly performance: Performance;
  readonly costs: Costs;
  /** Its headline figures, as text. */
  readonly figures: readonly Figure[];
}

/** One member of a swarm. Money that was moved to or from it is no profit. */
export interface MemberTrack {
  readonly name: string;
  /** Its share of all weights, from 0 to 1. */
  readonly weight: number;
  readonly startingCash: number;
  /** What it has received at rebalancings, less what it has given. */
  readonly transferred: number;
  /** The names under which its fills and trades stand. */
  readonly agents: readonly string[];
  /** Its profit so far, at the times of the swarm's `daily`. */
  readonly profit: readonly number[];
  /** What 1 given to it at the start has grown to, at the same times. */
  readonly growth: readonly number[];
  /** The deepest fall of that, over every mark, as a negative fraction. */
  readonly drawdown: number;
  readonly fees: number;
  /** In a backtest with market impact: what its fills have paid for it. */
  readonly impact?: number | undefined;
  /** That, less what the same fills would have paid with only its own orders in the market. Negative where the others have helped. */
  readonly impactOfOthers?: number | undefined;
  /** The swarm's figures in a rerun with this member's weight at 0. */
  readonly without?: { readonly return: number; readonly drawdown: number; readonly sharpe: number | null } | undefined;
}

/** Each instrument's value as a share of equity, negative when short, at a few hundred closes. */
export interface WeightSeries {
  readonly symbols: readonly string[];
  readonly timeMs: readonly number[];
  /** By time, then by symbol. */
  readonly rows: readonly (readonly number[])[];
}

export interface Trials {
  /** The annualised Sharpe ratio of each variant. */
  readonly sharpes: readonly (number | null)[];
  /** The probability of backtest overfitting. */
  readonly overfitting?: number | null | undefined;
  /** Among how many variants of one strategy that was measured. */
  readonly compared?: number | undefined;
}

export interface EquitySeries {
  readonly timeMs: number[];
  readonly equity: number[];
  /** The benchmark's price, or NaN while there is none. */
  readonly price: number[];
  /** The first instrument's price, where the benchmark is a basket. */
  readonly leadPrice?: number[];
  /** What 1 in cash has grown to, where there is a `cashRate`. */
  readonly cashGrowth?: number[];
  /** The deepest drawdown since the previous point, as a negative fraction. */
  readonly drawdown: number[];
}

export interface Drawdown {
  /** A negative fraction of the peak. */
  readonly depth: number;
  readonly peakMs: number;
  readonly bottomMs: number;
  readonly recoveredMs: number | null;
}

export interface TrackFill {
  readonly timeMs: number;
  readonly agent: string;
  readonly instrument: string;
  readonly side: "buy" | "sell";
  readonly price: number;
  readonly qty: number;
  readonly fee: number;
  /** What 1 of price times 1 of quantity is in the account's currency: the multiplier times the rate. 1 if left out. */
  readonly pointValue?: number | undefined;
  /** Whether only its profit is converted, at the `pointValue` of the exit, as for futures and currencies. */
  readonly isMargined?: boolean | undefined;
  /** The product of the run's splits so far. Quantities add up to a position only when divided by it. 1 if left out. */
  readonly splitFactor?: number | undefined;
  /** Money lost against the reference mid, by cause. It is already part of `price`; a maker's spread is negative. */
  readonly spread?: number | undefined;
  readonly slippage?: number | undefined;
  readonly impact?: number | undefined;
  /** `maker` if it was passive. Left out in a backtest on candles. */
  readonly liquidity?: "maker" | "taker" | undefined;
  /** Its order's. */
  readonly tag?: string | undefined;
  /** `outside` if the desk sent no order for it. */
  readonly exit?: ExitReason | "outside" | undefined;
  /** Only in paper and live sessions. */
  readonly venue?: string | undefined;
}

export interface TrackCharge {
  readonly kind: "funding" | "borrow" | "fees" | "model";
  readonly agent: string;
  /** The charge counts toward the agent's open trade in this instrument. */
  readonly instrument?: string | undefined;
  /** Positive if the agent paid. */
  readonly amount: number;
}

export type Costs = Readonly<Record<TrackCharge["kind"] | "spread" | "slippage" | "impact", number>>;

/** A position's nearest stop and take-profit from this time on. */
export interface ExitLevels {
  readonly timeMs: number;
  readonly stop?: number | undefined;
  readonly target?: number | undefined;
}

/** A trade of one agent in one instrument, from flat to flat; or a hedged pair of such trades. */
export interface RoundTrip {
  readonly agent: string;
  /** The member of a swarm whose agent that is. `wholeTradesOf` sets it. */
  readonly member?: string | undefined;
  readonly instrument: string;
  readonly side: "long" | "short";
  readonly entryMs: number;
  readonly exitMs: number;
  /** The sum of all entries. Both prices are averages. All three allow for splits up to the exit. */
  readonly qty: number;
  readonly entryPrice: number;
  readonly exitPrice: number;
  readonly fees: number;
  /** Funding and borrowing costs. */
  readonly funding: number;
  /** Received; a short pays them. */
  readonly dividends?: number | undefined;
  /** As in `TrackFill`, at the entry. */
  readonly pointValue?: number | undefined;
  /** With dividends, and net of fees and funding. */
  readonly profit: number;
  /** The profit as a fraction of the value of all entries. It and the next two are undefined if that value is 0. */
  readonly return?: number | undefined;
  /** Its largest gain while it was held, before fees and funding, as a fraction of the same value. Zero or positive. */
  readonly runUp?: number | undefined;
  /** Its largest loss, measured in the same way. Zero or negative. */
  readonly drawdown?: number | undefined;
  /** The tag of its first entry. */
  readonly tag?: string | undefined;
  readonly venue?: string | undefined;
  /** The `exit` of its last fill, the tag of the order that closed it, or "order". An open trade has none. */
  readonly exitReason?: string | undefined;
  /** Of an open trade in a run with several venues or a hedge: what is left of it, and the price that values that. */
  readonly heldQty?: number;
  readonly lastPrice?: number;
  /** Each change of its stop and its take-profit, up to the prices that held at the exit. Left out if it had neither. */
  readonly exits?: readonly ExitLevels[] | undefined;
  /** Only of a hedged pair: its trades in each market, in order of entry. */
  readonly legs?: readonly RoundTrip[] | undefined;
}
