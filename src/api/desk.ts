/** The trading desk: risk limits, execution, portfolio and the kill switch. */
export { DeskListing } from "../desk/model/listing.ts";
export type { DeskMarket, DeskVenue } from "../desk/model/listing.ts";
export type { CostBasis, Position } from "../desk/portfolio/position.ts";
export { CAUTIOUS_POLICY } from "../desk/model/reconciliation.ts";
export type { Mismatch, MismatchKind, ReconciliationPolicy, Resolution } from "../desk/model/reconciliation.ts";
export { Portfolio } from "../desk/portfolio/portfolio.ts";
export { HOUSE } from "../desk/model/roster.ts";
export type { PortfolioOptions } from "../desk/portfolio/portfolio.ts";
export type { FillOutcome } from "../desk/model/fill-outcome.ts";
export type { ExpectedOrder } from "../desk/model/entries/portfolio-entry.ts";
export type { QuarantinedFill } from "../desk/model/entries/portfolio-entry.ts";
export type { QuarantineReason } from "../desk/model/fill-outcome.ts";
export { reconcile } from "../desk/portfolio/reconcile.ts";
export type { ReconcileOptions, WorkingOrder } from "../desk/portfolio/reconcile.ts";
export type { Reconciliation } from "../desk/model/reconciliation.ts";
export type { AccountCoverage, VenueAccount, VenueOrder } from "../desk/model/venue-account.ts";
export type { VenueFill } from "../desk/model/venue-fill.ts";
export type { Intent, IntentBasis } from "../desk/model/intent.ts";
export type { IntentOutcome } from "../desk/model/intent-outcome.ts";
export type { DeskEntry } from "../desk/model/entries/desk-entry.ts";
export type { Checkpoint, DeskJournal, JournaledEntry } from "../desk/journal/desk-journal.ts";
export { DeskMemory } from "../desk/journal/desk-memory.ts";
export type { DurableStage } from "../desk/model/durable-stage.ts";
export type { DeskObserver } from "../desk/model/desk-observer.ts";
export { DeskObservers } from "../desk/model/desk-observer.ts";
export type { MarketEvent } from "../desk/model/market-event.ts";
export { FEED_STREAMS } from "../desk/ingest/feed-message.ts";
export type { FeedMarks, FeedMessage, FeedStream } from "../desk/ingest/feed-message.ts";
export type { IngestAlarm } from "../desk/model/alarm.ts";
export type { IngestEntry } from "../desk/model/entries/ingest-entry.ts";
export type { IngestHost } from "../desk/ingest/ingest-host.ts";
export { DEFAULT_INGEST_POLICY } from "../desk/ingest/ingest-policy.ts";
export type { IngestPolicy } from "../desk/ingest/ingest-policy.ts";
export { Ingest } from "../desk/ingest/ingest.ts";
export type { IngestOutcome } from "../desk/ingest/ingest.ts";
export type { IngestOptions } from "../desk/ingest/ingest-options.ts";
export { FEED_RULES } from "../model/feed-rules.ts";
export type { FeedRules } from "../model/feed-rules.ts";
export { DENIED_REASONS } from "../desk/model/denied-reason.ts";
export type { DeniedReason } from "../desk/model/denied-reason.ts";
export { LimitBook } from "../desk/risk/limit-book.ts";
export type { LimitChange } from "../desk/model/limits.ts";
export { LIMITS } from "../desk/model/limits.ts";
export type { LimitName, Limits, LimitSetting } from "../desk/model/limits.ts";
export type { Reference } from "../desk/model/reference.ts";
export { openRiskDesk } from "../desk/risk/risk-desk.ts";
export type { RiskDesk, RiskDeskOptions } from "../desk/risk/risk-desk.ts";
export { RiskEngine } from "../desk/risk/risk-engine.ts";
export type { RiskDecision } from "../desk/risk/risk-engine.ts";
export type { Scope } from "../desk/model/scope.ts";
export type { ScopeKind } from "../desk/model/scope-kind.ts";
export { Roster } from "../desk/model/roster.ts";
export type { DeskAgent } from "../desk/model/roster.ts";
export type { TradingState } from "../desk/model/trading-state.ts";
export type { ExecutionEntry } from "../desk/model/entries/execution-entry.ts";
export type { ExecutionAlarm } from "../desk/model/alarm.ts";
export { DEFAULT_EXECUTION_POLICY } from "../desk/execution/execution-policy.ts";
export type { ExecutionPolicy } from "../desk/execution/execution-policy.ts";
export type { OrderPlan, OrderRecord } from "../desk/model/order-record.ts";
export type { OrderStatus } from "../desk/model/order-status.ts";
export type { RateLimit } from "../desk/execution/send-budget.ts";
export { OrderPath } from "../desk/order-path/order-path.ts";
export type { OrderPathHost, OrderPathOptions } from "../desk/order-path/order-path.ts";
/** @deprecated Use `VenueOrderEvent`. */
export type { VenueOrderEvent as OrderEvent } from "../desk/model/venue-port.ts";
export type {
  VenueOrderEvent,
  FinalityEvent,
  OutgoingOrder,
  SessionEvent,
  VenueEvent,
  VenuePort,
  VenueRefusal,
} from "../desk/model/venue-port.ts";
export type { ExecutionProblem, Trajectory } from "../desk/execution/algorithms/almgren-chriss.ts";
export { costOf, optimalTrajectory } from "../desk/execution/algorithms/almgren-chriss.ts";
export type { ImpactInput } from "../desk/execution/algorithms/market-impact.ts";
export { permanentImpact, realizedImpact } from "../desk/execution/algorithms/market-impact.ts";
export type { Algorithm } from "../desk/model/parent-plan.ts";
export type { ExecutionReport } from "../desk/execution/algorithms/shortfall.ts";
export type { Kill, KillStatus } from "../desk/monitor/kill-switch.ts";
export type { KillGrade } from "../desk/model/kill-grade.ts";
export { KillSwitch } from "../desk/monitor/kill-switch.ts";
export { KILL_GRADES } from "../desk/model/kill-grade.ts";
