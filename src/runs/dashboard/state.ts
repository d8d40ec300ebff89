// What a dashboard shows, as plain JSON data. Times are nanoseconds since the run's start, prices are ticks, quantities
// are lots, and `market` is an index into `RunInfo.markets`. Null means unknown.
import type { Block } from "../../desk/model/block-kinds.ts";
import type { KillGrade } from "../../desk/model/kill-grade.ts";
import type { LimitEntry } from "../../desk/model/limits.ts";
import type { ScopeKind } from "../../desk/model/scope-kind.ts";
import type { StrategyState } from "../../desk/model/strategy-state.ts";
import type { Outage } from "../../network/faults/outage-map.ts";
import type { DecisionRecord } from "../decisions/decision-record.ts";
import type { SwarmView } from "./swarm-state.ts";
import type { ForecastStanding } from "../../desk-host/forecast-watch.ts";
import type { Held } from "../../desk-host/strategy-holds.ts";
import type { MemberSummary } from "../../results/summary/swarm-summary.ts";
import type { DeskProfit } from "../../results/summary/desk-profit.ts";
import type { About } from "../../desk/model/agent-names.ts";

/** Exact decimal text, such as "-109.82". */
export type Money = string | null;
export type SideName = "buy" | "sell";

export interface DashboardState {
  /** Counts the changes of the history. It is the same at the same event, live and in a replay. */
  readonly sequence: number;
  readonly run: RunInfo;
  readonly status: RunStatus;
  readonly now: Moment;
  readonly history: History;
}

export interface RunInfo {
  readonly name: string;
  readonly mode: "SIM" | "BACKTEST" | "PAPER" | "LIVE";
  /** Whether all its exchanges are our own local one. */
  readonly isRehearsal?: boolean;
  readonly seed: number;
  readonly agents: number;
  /** The time of day at time 0. For a backtest on bars it is Unix time, and each bar is an event. */
  readonly startNs: number;
  readonly isOnBars?: boolean;
  /** Of a backtest: its account's currency, and whether it is a swarm's, whose replay has no desk either. */
  readonly currency?: string;
  readonly isSwarm?: boolean;
  /** Of a paper or live desk that has only a part of its account. The page then leaves the owner's holdings out. */
  readonly capital?: number | undefined;
  readonly durationNs: number;
  /** The width of a bar. Points are one bar apart, or a few. */
  readonly barNs: number;
  /** `tick` and `lot` are decimal text. */
  readonly markets: readonly (Readonly<Record<"venue" | "symbol" | "quote" | "tick" | "lot", string>> & {
    readonly multiplier?: number;
  })[];
  /** What a fork can change, as `group.parameter`, with its initial value as text. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** The state of the program behind the run. It always describes the present, even next to a past moment. */
export interface RunStatus {
  /** `loading` while a recorded run is being read. */
  readonly phase: "loading" | "running" | "paused" | "ended";
  readonly folder: string;
  /** Simulated time per wall time; null for as fast as possible. */
  readonly pace: number | null;
  /** The commands and routes that work now. */
  readonly can: readonly ("kill" | "limit" | "pace" | "fault" | "fork" | "seek" | "summary" | "report" | "list")[];
  /** Set while the run of `npm start` goes on, whose page tells a newcomer where to look. */
  readonly hasTour?: boolean;
  /** Set for a stored run whose summary says that its prices are made up. */
  readonly hasMadeUpPrices?: boolean;
  /** Set for a run that has only its stored trades and equity: a backtest without charts, or one that cannot be replayed. */
  readonly showsStoredTrades?: boolean;
  /** What is missing or damaged, in sentences. */
  readonly problems: readonly string[];
  /** When the server made the update, in Unix milliseconds. */
  readonly sentMs: number;
  readonly eventsPerSecond: number;
  readonly memoryBytes: number;
  /** The latest commands, oldest first. */
  readonly commands: readonly CommandStatus[];
}

export interface CommandStatus {
  readonly key: string;
  readonly kind: string;
  /** What it asks for, in words. */
  readonly asked?: string;
  readonly state: "requested" | "acknowledged" | "failed";
  /** Why it failed; for an acknowledged fork, its folder. */
  readonly detail: string;
  /** The share of a fork that is done, while it runs. */
  readonly progress?: number;
  /** When it got this state, in Unix milliseconds. */
  readonly atMs?: number;
}

export interface Moment {
  readonly timeNs: number;
  readonly event: number;
  readonly markets: readonly MarketView[];
  /** Empty in a run without a desk, such as the default scenario. */
  readonly desks: readonly DeskView[];
  /** The agents of all desks, then each group that trades without a desk. The order never changes. */
  readonly agents: readonly AgentView[];
  /** Present in a run with a routed network, and with a replicated ledger. */
  readonly network?: NetworkView;
  readonly ledger?: LedgerView;
  readonly swarm?: SwarmView;
  /** Present in a simulation. */
  readonly interventions?: InterventionsView;
}

/** The commands, injected faults, changes of parameters and messages that a simulation has got from outside so far. */
export interface InterventionsView {
  readonly count: number;
  /** The last hundred, oldest first. */
  readonly latest: readonly { readonly timeNs: number; readonly text: string }[];
  /** Those of `RunInfo.parameters` that a fork has changed, with their values now. */
  readonly parameters: Readonly<Record<string, string>>;
}

export interface NetworkView {
  /** The first few hundred of `linkCount` links between places, one for each direction. */
  readonly links: readonly LinkView[];
  readonly linkCount: number;
  /** Active alerts. Ended ones remain as marks. */
  readonly alerts: readonly (AlertView & { readonly places: readonly string[] })[];
  /** Where the venues, the desks, the replicas and the agents that talk are, and which of them are down. */
  readonly residents: readonly { readonly name: string; readonly place: string; readonly outage?: Outage }[];
  readonly conversations: readonly ConversationView[];
  readonly messages: number;
  readonly delivered: number;
  /** Packets sent again, and packets dropped by cause. */
  readonly repeated: number;
  readonly dropped: Readonly<Record<string, number>>;
}

/** The messages that agents at one place have received from agents at another. */
export interface ConversationView {
  /** The places of the present route, from the sender's to the receiver's; none if there is no route. */
  readonly route: readonly string[];
  readonly count: number;
  readonly lastNs: number;
}

export interface LinkView {
  readonly from: string;
  readonly to: string;
  readonly delayNs: number;
  readonly packets: number;
  readonly lost: number;
  readonly state: "up" | "cut" | "clogged";
}

export interface LedgerView {
  readonly protocol: string;
  /** Null also while the replica that takes itself for the leader is down, or has no quorum. */
  readonly leader: string | null;
  /** The most replicas that are up and reach each other, and how many must; miners need none. */
  readonly together: number;
  readonly needed: number | null;
  /** How long the latest final batch took to become final. */
  readonly finalityNs: number | null;
  readonly batches: number;
  readonly batchesFinal: number;
  /** Heights at which honest replicas have different final blocks. */
  readonly forks: number;
  readonly reorganisations: number;
  /** The latest blocks that honest replicas hold, on all branches, lowest first. */
  readonly blocks: readonly BlockView[];
  /** What all accounts of the most advanced replica hold, and what was issued. */
  readonly sums: readonly { asset: string; held: Money; issued: Money }[];
  /** `equal` means that the replica's balances match the venues' and add up to each asset's supply. */
  readonly replicas: readonly {
    name: string;
    height: number;
    audit: "equal" | "behind" | "forked" | "different" | "byzantine";
    outage?: Outage;
  }[];
}

export interface BlockView {
  readonly id: string;
  readonly parent: string | null;
  readonly height: number;
  readonly state: "final" | "pending" | "abandoned";
}

export interface MarketView {
  /** In a simulation it is the venue's `Outage` while it has one. */
  readonly phase: string;
  readonly lastTicks: number | null;
  /** Up to ten levels, best first. */
  readonly bids: readonly Level[];
  readonly asks: readonly Level[];
}

export type Level = readonly [priceTicks: number, qtyLots: number];

export interface AgentView {
  readonly name: string;
  readonly desk: string | null;
  /** For a group, its kind. */
  readonly strategy: string;
  readonly count: number;
  readonly isAi: boolean;
  readonly profit: Money;
  /** By market. */
  readonly positionLots: readonly number[];
  readonly fills: number | null;
  readonly denied: number | null;
  /** `trading`, `disabled`, `shadow`, `failed`, an `Outage`, "2 crashed" in a larger group, the grade of the kill that stops it, or what else holds it back. */
  readonly state: string;
  /** Only of an agent that decides on bars. */
  readonly charts?: AgentCharts | undefined;
}

/** The markets for which `/api/chart` has an agent's own candles. */
export interface AgentCharts {
  readonly markets: readonly number[];
  readonly intervalMs: number;
  /** Whether it decides on order books as well. */
  readonly hasOnBook: boolean;
}

export interface ScopeName {
  readonly scope: ScopeKind;
  readonly name: string;
}

export interface DeskView {
  readonly name: string;
  readonly asset: string;
  readonly equity: Money;
  readonly dayProfit: Money;
  /** As in `status`. A backtest on bars has it by market instead. */
  readonly profit?: DeskProfit<Money>;
  readonly drawdown: Money;
  readonly grossExposure: Money;
  readonly netExposure: Money;
  /** Only for a desk at several venues. */
  readonly venueExposures?: readonly { readonly venue: string; readonly gross: Money }[];
  readonly lagNs: number;
  readonly positions: readonly PositionView[];
  readonly holdings?: readonly HoldingView[];
  /** How often it has set out to close a position for its operator. */
  readonly closes?: number;
  readonly orders: readonly OrderView[];
  readonly limits: readonly LimitView[];
  /** Counts by reason. */
  readonly denials: Readonly<Record<string, number>>;
  /** Results since each was last switched; in shadow, what it would have made. */
  readonly strategies: readonly ({ name: string; state: StrategyState; profit: Money; fills: number } & Held)[];
  /** Only on the desk of a swarm. */
  readonly members?: readonly MemberSummary<Money>[];
  readonly forecasts?: readonly ForecastStanding[];
  /** What a kill can apply to. */
  readonly scopes: readonly ScopeName[];
  readonly kills: readonly KillView[];
  /** Why it is not trading; left out if nothing is in the way. */
  readonly blocks?: readonly Block[];
  /** Active alerts. Ended ones remain as marks. */
  readonly alerts: readonly AlertView[];
  readonly feeds: readonly { name: string; messages: number; gaps: number; delayP99Ns: number | null }[];
}

export interface PositionView {
  readonly market: number;
  readonly lots: number;
  readonly costTicks: number | null;
  /** The bid or the ask at which an open position is valued. */
  readonly exitTicks?: number;
  /** In the market's quote asset. */
  readonly unrealized: Money;
  /** After costs. Only a backtest on bars books those by market. */
  readonly realized?: Money;
  readonly quoteAgeNs: number | null;
}

/** One agent's position, with its nearest stop and target. */
export interface HoldingView extends Readonly<Record<"market" | "lots" | "costTicks", number>> {
  readonly agent: string;
  readonly stopTicks: number | null;
  readonly targetTicks: number | null;
  /** The lots that have a stop, those whose stop rests at the exchange, and why they differ. Not in a backtest. */
  readonly cover?: { readonly stopLots: number; readonly restingLots: number; readonly problem: string | null };
  readonly isClosing?: boolean;
  /** The market of the other leg, if this is one of a hedged pair. */
  readonly otherLeg?: number;
}

export interface OrderView {
  readonly id: number;
  readonly agent: string;
  readonly market: number;
  readonly side: SideName;
  readonly priceTicks: number | null;
  /** A stop that rests at the exchange. Its price is the trigger. */
  readonly isStop?: boolean;
  /** It waits at the desk, so no venue has it. */
  readonly isAtDesk?: boolean;
  readonly openLots: number;
  readonly filledLots: number;
  readonly status: string;
  readonly sentNs: number | null;
}

export interface LimitView extends ScopeName {
  readonly limit: string;
  readonly unit: LimitEntry["unit"];
  /** As in a scenario: "500", "3000000.00", "1%", "5s". */
  readonly max: string;
  /** Null for a limit that applies to each order alone. A share of 1 leaves no headroom. */
  readonly used: string | null;
  readonly share: number | null;
}

export interface KillView extends ScopeName, About {
  readonly grade: KillGrade;
  readonly by: string;
  /** Orders whose cancel is confirmed, and those still unconfirmed. */
  readonly gone: number;
  readonly pending: number;
  /** Symbols in which a position remains. */
  readonly open: readonly string[];
}

export interface AlertView extends About {
  readonly alert: string;
  readonly severity: string;
  readonly subject: string;
  readonly detail: string;
  /** See `Alert.command`. */
  readonly command?: string;
  readonly sinceNs: number;
  /** Set while its cause is gone, and it lasts only in case that comes back. */
  readonly isFading?: boolean;
}

/** Each table is in order of `id`, and holds its latest `ROWS_MAX` rows. Earlier rows are reached by seeking. */
export interface History {
  readonly bars: readonly BarRow[];
  readonly points: readonly PointRow[];
  readonly fills: readonly FillRow[];
  /** Every order that a desk's or a user's agent asked for, with the verdict on it. */
  readonly intents: readonly IntentRow[];
  /** Decisions of AI traders. */
  readonly decisions: readonly DecisionRow[];
  readonly marks: readonly MarkRow[];
}

export interface Row {
  /** Consecutive within a table, from 0. Rows of a desk's earlier starts are below 0. */
  readonly id: number;
  readonly timeNs: number;
  /** Seeking to this event shows the row. */
  readonly event: number;
}

/** `timeNs` is the start of the bar. An interval without a price has no bar. */
export interface BarRow extends Row, Readonly<Record<"market" | "open" | "high" | "low" | "close" | "lots", number>> {}

/** A sample for charts, in ordinary units of money. */
export interface PointRow extends Row {
  /** By desk. A swarm's backtest has no desk, and one value. */
  readonly equity: readonly (number | null)[];
  /** In the order of `Moment.agents`; empty in the points between two valuations. */
  readonly profits: readonly (number | null)[];
  /** By desk and market. */
  readonly positionLots: readonly (readonly number[])[];
  /** Own fills since the previous point. */
  readonly buys: number;
  readonly sells: number;
}

export interface FillRow extends Row {
  /** Null for a user's agent that trades without a desk. */
  readonly desk: string | null;
  readonly agent: string;
  readonly market: number;
  readonly side: SideName;
  readonly priceTicks: number;
  readonly lots: number;
  /** The `id` of its intent. */
  readonly intent: number | null;
}

export interface IntentRow extends Row {
  /** Null for a user's agent without a desk: it has no risk stage, but the venue may reject its orders. */
  readonly desk: string | null;
  readonly agent: string;
  readonly market: number;
  readonly side: SideName;
  /** Null for a market order. */
  readonly priceTicks: number | null;
  readonly lots: number;
  /** The mid that the agent saw. */
  readonly midTicks: number | null;
  /** The desk's quote, and the agent's position, when the order was checked. */
  readonly bidTicks: number | null;
  readonly askTicks: number | null;
  readonly positionLots: number;
  /** Of a strategy in shadow: nothing was sent, and its fills have no rows. */
  readonly isShadow?: boolean;
  /** The id under which a strategy knows the order. */
  readonly orderId?: number | undefined;
  /** The message or signal that the agent was handling when it sent the order, as a sentence. */
  readonly heard?: string | undefined;
  /** The desk's number of the order, if one was sent. */
  readonly order?: number | undefined;
  /** Only on a desk: `strategy`, the reason of an exit, or the cause for which the desk closes a position. */
  readonly askedBy?: string;
  /** A `close` takes the market, and its price is the worst that it accepts. The price of a `stop` is its trigger. */
  readonly purpose: "new" | "replace" | "exit" | "close" | "stop" | "slice" | "waiting";
  readonly verdict: "allowed" | "cut" | "denied" | "rejected";
  readonly allowedLots: number;
  /** The check that cut or denied it, and what that check means. */
  readonly rule: string | null;
  readonly explanation: string | null;
  readonly filledLots: number;
  /** `denied`, `waiting`, `sent`, `working`, `replaced`, `openAtRestart`, or the order's final status. */
  readonly status: string;
}

export interface DecisionRow extends Row {
  /** Null in a swarm's backtest. */
  readonly desk: string | null;
  readonly record: DecisionRecord;
}

export interface MarkRow extends Row, About {
  readonly kind: "fault" | "halt" | "kill" | "alert";
  /** Of an alert: its name. Its label is then its subject. */
  readonly alert?: string;
  readonly label: string;
  /** Whether it is a fault that an alert tells of as well. */
  readonly hasAlert?: boolean;
  /** Null while it lasts. */
  readonly endNs: number | null;
}
