/** The market's data types: instruments, commands, reports, market data and reasons. */
export {
  AccountBalanceWord,
  AccountEndWord,
  AccountFillWord,
  AccountOrderWord,
  AccountPositionWord,
  OrderState,
  OrderStatusWord,
  QueryOrderWord,
  RequestAccountWord,
} from "../model/account-query.ts";
export { DeltaWord } from "../model/book-delta.ts";
export type { CancelOrder, OwnerCommand, ReplaceOrder, SubmitOrder } from "../model/command.ts";
export {
  CommandWord,
  EVERY_INSTRUMENT,
  OverheardWord,
  writeCancel,
  writeOwnerCommand,
  writeReplace,
  writeSubmit,
} from "../model/command.ts";
export type { Instrument, InstrumentSpec } from "../model/instrument.ts";
export { createInstrument } from "../model/instrument.ts";
export type { Asset, Listed } from "../model/listing.ts";
export { AssetTable } from "../model/listing.ts";
export {
  AuctionWord,
  Depth,
  FeedMode,
  LevelChangedWord,
  NO_SIDE,
  PublicTradeWord,
  QuoteWord,
  SNAPSHOT_LEVELS_MAX,
  SnapshotWord,
  SubscribeWord,
} from "../model/market-data.ts";
export type { OrderFlags } from "../model/order-flags.ts";
export { FlagBits, OrderType, SelfTradePrevention, TimeInForce, packFlags } from "../model/order-flags.ts";
export type { SetPhase, TradingPhaseName } from "../model/phase.ts";
export { PHASE_NAMES, PhaseChangedWord, SetPhaseWord, TradingPhase, writeSetPhase } from "../model/phase.ts";
export { REASONS, Reason, reasonName } from "../model/reason.ts";
export { RECORD_WORDS, RecordKind, recordKindName, recordLength } from "../model/record.ts";
export { AuctionLimitWord, FillWord, IN_AUCTION, ReportWord, TradeWord } from "../model/report.ts";
export { readStructured, structuredRecords } from "../model/structured.ts";
export { SIDE_NAMES, Side } from "../model/side.ts";
