import type { Lots, Nanos, Ticks, Units } from "../core/units.ts";
import type { Exits } from "../desk/model/exits.ts";
import type { Expense } from "../desk/model/entries/expense-entry.ts";
import type { IntentBasis, IntentTerms } from "../desk/model/intent.ts";
import type { RiskVerdict } from "../desk/model/intent-outcome.ts";
import type { LimitEntry } from "../desk/model/limits.ts";
import type { BookSnapshotEvent } from "../desk/model/market-event.ts";
import type { Scope } from "../desk/model/scope.ts";
import type { ProfitParts } from "../desk/monitor/desk-equity.ts";
import type { Asset } from "../model/listing.ts";
import type { FixedFees } from "../model/order-fee.ts";
import type { DecisionEvent, ModelStanding } from "./decision-event.ts";
import type { Market } from "./market.ts";
import type { StrategyPort } from "./strategy/strategy-port.ts";

/** An agent's view of its desk's books, limits and verdicts. Money is in the smallest unit of `currency`. */
export interface AgentAccount {
  readonly currency: Asset;
  /** Bars, history and saved state. */
  readonly port: StrategyPort;
  /** Time 0 of the run, in Unix milliseconds. */
  readonly originMs: number;
  /** Whether the desk has read its accounts at the venues. */
  readonly isOpen: boolean;
  /** The equity of the whole desk, or of the agent's strategy if that has its own budget. */
  readonly equityUnits: Units;
  /** Where a budget bounds the agent: its equity by that, and what its orders may still add. */
  readonly budgeted?: { readonly equityUnits: Units; readonly freeUnits: Units } | undefined;
  /** The agent's fall from its highest profit. */
  readonly drawdownUnits: Units;
  /** The number of the desk's present day. */
  readonly day: number;
  /** The agent's result, or the sum for a group of the same desk. */
  result(group?: string): AgentResult;
  market(market: Market): MarketStanding;
  /** Begins to collect the mark prices, funding rates and liquidations that `market` reports. */
  followStatistics?(markets: readonly Market[]): void;
  holding(market: Market): Holding;
  /** The whole book, once the agent has subscribed to its levels and while the feed has no gap. */
  book(market: Market): Pick<BookSnapshotEvent, "bids" | "asks"> | undefined;
  /** Every limit that applies to the agent's orders in these markets. */
  limits(markets: readonly Market[]): readonly LimitStanding[];
  /** Names of the desk's active alerts. */
  alerts(): readonly string[];
  /** What the risk stage would decide about an order now. Nothing is sent, reserved or recorded. */
  preview(market: Market, terms: IntentTerms): RiskVerdict;
  /** The price at which the limits value a market order, if that is not the best price. */
  worstTicks?(market: Market, terms: IntentTerms): Ticks | undefined;
  /**
   * Runs a `submit` or `replace` as a decision that was made on earlier market data, which `moveMax` then checks.
   * @returns undefined if the order has not reached the risk stage
   */
  judge(basis: IntentBasis, act: () => void): RiskVerdict | undefined;
  /** Sets the stop or the take-profit of the whole position, and keeps the other. @returns false if that is impossible */
  setExits(market: Market, exits: Pick<Exits, "stopTicks" | "profitTicks" | "trailShare">): boolean;
  /** Has the desk close the position like a triggered stop. */
  close(market: Market): void;
  /** The agent's expenses of the present day, over restarts. */
  spentToday(): Expense;
  /** Books an expense, or a refund of one from that day, into the agent's profit. */
  spend(expense: Expense): void;
  /** A numeric parameter of a group on the same desk. */
  parameter(group: string, name: string): number;
  /** Why a lease on such a parameter would not work, with the remedy. The desk tells its operator too. */
  leaseObstacle?(group: string, name: string): string | undefined;
  /** Sets such a parameter for a time. The desk restores it afterwards, whatever becomes of the agent. */
  lease(lease: Lease): void;
  /** Adds to the run's record of decisions. */
  record(event: DecisionEvent): void;
  /** When `day` ends. Without it the budget is not paced. */
  readonly dayEndsNs?: number;
  reportModel?(change: Partial<ModelStanding>): void;
}

export interface AgentResult extends Omit<ProfitParts, "realizedFifoUnits"> {
  readonly netUnits: Units;
  readonly expenseUnits: Units;
  readonly fills: number;
}

export interface MarketStanding {
  /** 0 if unknown. */
  readonly bidTicks: Ticks;
  readonly askTicks: Ticks;
  readonly lastTicks: Ticks;
  readonly basis: IntentBasis;
  readonly takerFeeMillionths: number;
  readonly makerFeeMillionths: number;
  /** In the account's currency. */
  readonly fixedFees?: FixedFees | undefined;
  /** The least that the venue takes in an order, where that is more than the instrument's minimum. */
  readonly lotsMin?: Lots | undefined;
  readonly markTicks?: number | undefined;
  /** The share of a position's value that longs pay shorts, and when, if that is known. */
  readonly funding?: { readonly rate: number; readonly nextNs?: Nanos } | undefined;
  /** Other traders' positions that the venue has liquidated. */
  readonly liquidated?: { readonly sinceNs: Nanos; readonly longLots: Lots; readonly shortLots: Lots } | undefined;
  /** The value of one tick on one lot; NaN while the quote asset has no rate. */
  readonly tickLotUnits: number;
  /** The desk's funds in the quote asset at the venue. */
  readonly freeUnits: Units;
  readonly reservedUnits: Units;
}

export interface Holding {
  /** Negative when short. */
  readonly lots: Lots;
  readonly averageTicks: number;
  /** Whether it is too small for the venue to close. */
  readonly isDust?: boolean;
  /** All the funding that the agent has ever received in this market, less what it has paid. */
  readonly fundingUnits?: Units;
  readonly exits: readonly {
    /** What its take-profit, or its triggered stop, has at the venue. */
    readonly sentLots?: Lots;
    readonly lots: Lots;
    readonly stopTicks: Ticks | undefined;
    readonly profitTicks: Ticks | undefined;
  }[];
}

export interface LimitStanding extends LimitEntry {
  readonly scope: Pick<Scope, "kind" | "name">;
  /** Set for limits in lots, which hold in each market. */
  readonly market: Market | undefined;
  readonly value: number;
  /** How much of it is taken; undefined for limits on single orders. */
  readonly used: number | undefined;
}

export interface Lease {
  readonly group: string;
  readonly parameter: string;
  readonly value: number;
  readonly durationNs: Nanos;
}
