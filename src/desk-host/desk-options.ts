import type { Market } from "../agents/market.ts";
import type { Topics } from "../agents/topics.ts";
import type { Nanos } from "../core/units.ts";
import type { FundingSchedule } from "../desk/model/funding.ts";
import type { Division, OwnBudgets } from "../desk/risk/risk-desk.ts";
import type { DeskJournal } from "../desk/journal/desk-journal.ts";
import type { RateLimit } from "../desk/execution/send-budget.ts";
import type { DeskListing } from "../desk/model/listing.ts";
import type { MonitorPolicy } from "../desk/monitor/desk-monitor.ts";
import type { KillGrade } from "../desk/model/kill-grade.ts";
import type { ReconciliationPolicy } from "../desk/model/reconciliation.ts";
import type { LimitSetting } from "../desk/model/limits.ts";
import type { Scopes } from "../desk/risk/scope.ts";
import type { ScopeKind } from "../desk/model/scope-kind.ts";
import type { FeatureDeclaration } from "../desk/signal/features/feature-spec.ts";
import type { ShadowFees } from "../desk/shadow/shadow-venue.ts";
import type { StrategySetting } from "../desk/strategies/strategies.ts";
import type { StrategyState } from "../desk/model/strategy-state.ts";
import type { Roster } from "../desk/model/roster.ts";
import type { SupervisionPolicy } from "./agents/agent-supervisor.ts";
import type { OpenVenue } from "./venue-adapter.ts";
import type { PeerRouter } from "../agents/peers/peer-router.ts";
import type { AllocationPolicy } from "../desk/strategies/allocation.ts";
import type { SwarmPolicy } from "../desk/strategies/capital-steps.ts";

/** Two agents by their numbers in the roster. */
export interface ReservePair {
  readonly reserve: number;
  readonly primary: number;
  /** When the reserve is called even without a failure; Infinity for never. */
  readonly atNs: Nanos;
}

/** A desk's configuration. */
export interface DeskOptions {
  readonly name: string;
  /** Numbered as the run's venues, markets and assets are. */
  readonly listing: DeskListing;
  /** By the desk's number of the market. */
  readonly markets: readonly Market[];
  readonly openVenue: OpenVenue;
  readonly roster: Roster;
  readonly reportingAsset: number;
  /** How long it is busy with each event. */
  readonly computeDelayNs: Nanos;
  /** Shorter intervals of feeds are raised to this. */
  readonly intervalNsMin?: Nanos | undefined;
  /** What it tells its user when it starts. */
  readonly notices?: readonly string[] | undefined;
  /** When the first day ends: midnight, in time of the run. */
  readonly dayEndNs: Nanos;
  readonly limits: readonly LimitSetting[];
  /** Which of them are changed while the desk trades, and when. */
  readonly limitChanges: readonly { readonly atNs: Nanos; readonly setting: LimitSetting }[];
  /** By venue: the greatest age of its market data; undefined if not configured. */
  readonly ageNsMax: readonly (Nanos | undefined)[];
  /** By venue. */
  readonly rateLimits: readonly (readonly RateLimit[])[];
  /** By venue: why it has no order book to follow, if it has none. */
  readonly whyNoBook?: readonly (string | undefined)[] | undefined;
  /** When the kill switch is engaged and released. */
  readonly kills: readonly {
    readonly atNs: Nanos;
    readonly scope: ScopeKind;
    readonly name: string;
    readonly grade: KillGrade | "release";
  }[];
  /** How it is watched, in its own scopes. */
  readonly monitor: (scopes: Scopes) => MonitorPolicy;
  /** How often the venues' accounts are compared with the desk's. */
  readonly reconcileNs: Nanos;
  readonly features: readonly FeatureDeclaration[];
  /** The policy for when an agent throws; undefined where the run is to stop. */
  readonly supervision: SupervisionPolicy | undefined;
  /** How differences are resolved. */
  readonly reconciliationPolicy: ReconciliationPolicy;
  /** How it treats an account at a real exchange; see the scenario's fields. */
  readonly stops?: "exchange" | "desk" | undefined;
  readonly sellsHoldings?: boolean | undefined;
  /** See `Budget`. */
  readonly budgetUnits?: number | undefined;
  /** Left out if no strategy has one. */
  readonly ownBudgets?: OwnBudgets | undefined;
  readonly division?: Division | undefined;
  /** Whether one of its agents has several `venues`. */
  readonly spansVenues?: boolean | undefined;
  /** Set if its strategies are the members of a swarm. */
  readonly swarm?: SwarmPolicy | undefined;
  /** By market, for simulated venues that pay funding. */
  readonly fundingSchedules?: readonly (FundingSchedule | undefined)[] | undefined;
  readonly exclusiveAccount?: boolean | undefined;
  readonly sharesAccount?: boolean | undefined;
  readonly recoveriesMax?: number | undefined;
  /** By strategy. */
  readonly strategies: readonly StrategySetting[];
  readonly allocation?: AllocationPolicy | undefined;
  /** How long taking orders wait to be netted; undefined for no netting. */
  readonly nettingNs?: Nanos | undefined;
  readonly reserves?: readonly ReservePair[] | undefined;
  /** When strategies are switched. */
  readonly switches: readonly { readonly atNs: Nanos; readonly strategy: number; readonly to: StrategyState }[];
  /** Of the imaginary venues of strategies in shadow: fees by venue, and how long a message takes. */
  readonly shadow: { readonly fees: readonly ShadowFees[]; readonly delayNs: Nanos };
  /** Time 0 in UTC, and where bars come from. A simulation's are of its trades too, after a made-up past. */
  readonly bars?: {
    readonly originMs: number;
    readonly source: "candles" | "trades" | "simulation";
    readonly seed: number;
  };
  /** Whether its files of own data are followed or read once; undefined if it has none. */
  readonly ownData?: "followed" | "fixed" | undefined;
  /** Coins of the account that its strategy starts with. */
  readonly holds?: readonly { readonly market: number; readonly qty: number }[] | undefined;
  /** Whether its accounts are on paper, so that no feed shows its orders. */
  readonly isPaper?: boolean | undefined;
  readonly journal: DeskJournal;
  /** The folder of a desk that has a process of its own. The commands in its refusals name it. */
  readonly folder?: string | undefined;
  /** The topics that connect its agents to the rest of the run. */
  readonly topics: Topics;
  readonly peers: PeerRouter;
}
