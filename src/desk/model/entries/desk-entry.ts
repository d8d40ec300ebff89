import type { AheadEntry } from "./ahead-entry.ts";
import type { ParentEntry } from "./parent-entry.ts";
import type { IdentityEntry } from "./identity-entry.ts";
import type { ContingentEntry } from "./contingent-entry.ts";
import type { ExecutionEntry } from "./execution-entry.ts";
import type { ExpenseEntry } from "./expense-entry.ts";
import type { IngestEntry } from "./ingest-entry.ts";
import type { KillEntry } from "./kill-entry.ts";
import type { PortfolioEntry } from "./portfolio-entry.ts";
import type { RiskEntry } from "./risk-entry.ts";
import type { ScoreEntry } from "./score-entry.ts";
import type { SessionEntry } from "./session-entry.ts";
import type { SignalEntry } from "./signal-entry.ts";
import type { StrategyEntry } from "./strategy-entry.ts";
import type { HoldsEntry, ReserveEntry, Transfer } from "./ensemble-entry.ts";
import type { SavedStrategyEntry } from "./saved-strategy.ts";
import type { OwnDataEntry } from "./own-data-entry.ts";
import type { UnknownPastEntry } from "./unknown-past-entry.ts";
import type { CapitalEntry, PlotsEntry } from "./swarm-entry.ts";
import type { HedgeEntry } from "./hedge-entry.ts";
import type { OwnTextsEntry } from "./own-texts-entry.ts";

/**
 * The entries from which a restarted desk or its standby resumes: events as they happen and, in checkpoints, kinds
 * ending in `Kept` that hold a stage's whole state.
 */
export type DeskEntry =
  | IdentityEntry
  | AheadEntry
  | CapitalEntry
  | PlotsEntry
  | ContingentEntry
  | ExecutionEntry
  | ExpenseEntry
  | HedgeEntry
  | HoldsEntry
  | IngestEntry
  | KillEntry
  | OwnDataEntry
  | OwnTextsEntry
  | ParentEntry
  | PortfolioEntry
  | RiskEntry
  | SavedStrategyEntry
  | ScoreEntry
  | SessionEntry
  | SignalEntry
  | StrategyEntry
  | UnknownPastEntry
  | ReserveEntry
  | Transfer
  /** `DeskMemory.hash` at this entry; a follower must compute the same. */
  | { readonly kind: "hashed"; readonly hash: string };
