/** Everything for writing a strategy or an agent. */
export type { AgentDesk, AgentSignal, NewSignal, SignalChoice } from "../agents/agent-desk.ts";
export type { CommitSchedule, CommitWindows } from "../agents/commit-schedule.ts";
export { commitWindowsAt } from "../agents/commit-schedule.ts";
export { committing } from "../agents/committing.ts";
export { defineAgent } from "../agents/define-agent.ts";
export { learningAgent } from "../agents/tasks/learning-agent.ts";
export { policyAgent } from "../agents/tasks/policy-agent.ts";
export type { FeatureDeclaration } from "../desk/signal/features/feature-spec.ts";
export type { Algorithm } from "../desk/model/parent-plan.ts";
export type { PositionSize } from "../desk/risk/sizing/position-size.ts";
export type { Exits } from "../desk/model/exits.ts";
export type {
  Agent,
  AgentFactory,
  AgentHandlers,
  AgentSetup,
  Answer,
  AskOptions,
  BookLevel,
  BookSnapshot,
  FeedOptions,
  Fill,
  FundamentalPath,
  LevelChange,
  NewOrder,
  Note,
  OrderChange,
  OrderEvent,
  OtherLeg,
  OverheardOrder,
  Quote,
  RunningAgent,
  SizedOrder,
  Trade,
} from "../agents/port.ts";
export type { AgentPeers, NewPeerMessage, PeerMessage } from "../agents/peers/peer-port.ts";
export type { MessageType } from "../agents/peers/message-type.ts";
export { messageType } from "../agents/peers/message-type.ts";
export { Experts } from "../agents/built-in/learning/experts.ts";
export type { ExpertsOptions } from "../agents/built-in/learning/experts.ts";
export { apportion } from "../agents/peers/apportion.ts";
export { wagerGains } from "../agents/peers/brokers/wagering.ts";
export { shapleyValues } from "../agents/peers/coalition/shapley.ts";
export { median, trimmedMean } from "../agents/peers/distrust/aggregate.ts";
export { PeerScreen } from "../agents/peers/distrust/peer-screen.ts";
export type { PendingSwap } from "../agents/pending-swap.ts";
export { pendingSwapOf, pendingTopic } from "../agents/pending-swap.ts";
export type { DeskFields } from "../loading/inputs/desk-fields/desk-fields-type.ts";
export type { BarSettings } from "../agents/strategy/bar-settings.ts";
export type { KnownText } from "../agents/strategy/own-column.ts";
export type {
  ColumnOptions,
  ColumnSeries,
  Indicator,
  IndicatorOptions,
  Indicators,
  LastTextsOptions,
  Texts,
  TextsOptions,
  SeriesOptions,
  SeriesPoint,
} from "../agents/strategy/indicators/series-types.ts";
export type {
  CloseOptions,
  PlainFill,
  PlainReport,
  HedgeOptions,
  TargetOptions,
  TradeOptions,
  WorkingOrder,
} from "../agents/strategy/strategy-calls.ts";
export type { PlainBook, PlainLevel, QuoteLadder } from "../agents/strategy/books/book-calls.ts";
export type { Advice, Adviser, AnswerField } from "../agents/advice/adviser.ts";
export type { ServiceTerms } from "../agents/advice/own-service.ts";
export type { BookSettings } from "../agents/strategy/books/book-settings.ts";
export type { PlainHolding } from "../agents/strategy/plain-holding.ts";
export type { ModelFeatures } from "../agents/models/model-features.ts";
export type { ModelSettings } from "../agents/models/model-settings.ts";
export type { Model } from "../agents/models/with-models.ts";
export type { Bar } from "../agents/bar.ts";
export type { ClosedTrade } from "../desk/model/entries/saved-strategy.ts";
export type { Amount, DecimalOrder, PlainExitChange, PlainExits, PlainTarget } from "../agents/new-order.ts";
export type { Market } from "../agents/market.ts";
export {
  NS_PER_DAY,
  NS_PER_HOUR,
  NS_PER_MICROSECOND,
  NS_PER_MILLISECOND,
  NS_PER_MINUTE,
  NS_PER_SECOND,
} from "../core/units.ts";
