import type { DeskMemory } from "../../desk/journal/desk-memory.ts";
import { followAndLead, leadAtOnce } from "./await-lead.ts";
import type { DeskJournalFile } from "./desk-journal-file.ts";
import type { LeaseEvents, PairStatus } from "./pair/pair-lease.ts";

export interface SuccessionEvents extends LeaseEvents {
  readonly signal: AbortSignal;
  /** Called before a standby in a shared folder takes the lead. It may still abort the signal. */
  readonly onVacant?: (() => void) | undefined;
}

/** How the lead passes from one process of a desk to the next. */
export interface Succession {
  /** Whether no other host can have taken over. The journal answers for this one. */
  readonly isLeader: boolean;
  /** For a readiness probe. */
  readonly isReady?: boolean;
  readonly status?: PairStatus | undefined;
  /** @returns the epoch, or undefined if the signal came first @throws {UserError} if this desk cannot lead */
  awaitLead(journal: DeskJournalFile, memory: DeskMemory, events: SuccessionEvents): Promise<number | undefined>;
  /** This host's disk has the entries up to this one. `onSafe` follows when a successor would find them. */
  onDurable(entry: number): void;
  resign?(): Promise<void>;
}

/** Succession among processes that share a folder. */
export function sharedFolder(role: "leader" | "standby"): Succession {
  let events: SuccessionEvents | undefined;
  return {
    isLeader: true,
    awaitLead: (journal, memory, given) => {
      events = given;
      return role === "standby" ? followAndLead(journal, memory, given.signal, given.onVacant) : leadAtOnce(journal);
    },
    onDurable: (entry) => events?.onSafe(entry),
  };
}
