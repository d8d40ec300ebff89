import type { DatabaseSync, StatementSync } from "node:sqlite";
import { isBusy, withPatience } from "./journal-database.ts";
import type { ProcessIdentity } from "./process-identity.ts";
import { endProcess, isGone, thisProcess } from "./process-identity.ts";

/** The right to write a journal. Each leader has a higher term than the one before, and only the last one's writes count. */
export interface Leader extends ProcessIdentity {
  readonly term: number;
  /** Counted up as long as the leader is alive. */
  readonly beat: number;
}

const LEADER = "SELECT term, host, process, started, beat FROM leader";
/** How long to wait for a lock held by a leader whose lease expired; another standby releases it sooner. */
const LOCKED_MS = 100;

/**
 * Makes this process the leader: from this moment on the journal refuses what the one before writes. Where that one was
 * stopped in the midst of a commit it keeps the journal locked for as long as it lives, so its process is ended.
 * @param before the leader that is gone or has lost its lease: of several standbys only the first one succeeds it
 * @returns its term; undefined if another process was faster, or the journal is not free yet: try again
 */
export function takeLeadership(database: DatabaseSync, before: Leader, termMin = 0): number | undefined {
  const { host, process, started } = thisProcess();
  const update = database.prepare(
    "UPDATE leader SET term = max(term + 1, ?), host = ?, process = ?, started = ?, beat = beat + 1 WHERE term = ? RETURNING term",
  );
  try {
    const taken = withPatience(database, LOCKED_MS, () => update.get(termMin, host, process, started, before.term));
    return (taken as { term: number } | undefined)?.term;
  } catch (error) {
    if (!isBusy(error)) throw error;
    endProcess(before);
    return undefined;
  }
}

/** Fences the present leader, and makes the next term higher than `term`. */
export function vacateLeadership(database: DatabaseSync, term: number): void {
  database.prepare("UPDATE leader SET term = max(term + 1, ?), host = '', process = 0, started = ''").run(term);
}

export function leaderOf(database: DatabaseSync): Leader {
  return database.prepare(LEADER).get() as unknown as Leader;
}

/** Watches from another process whether a leader is alive. */
export class LeaderWatch {
  readonly #read: StatementSync;
  readonly #leaseMs: number;
  readonly #nowMs: () => number;
  #last: Leader;
  #changedMs: number;

  /** @param nowMs a clock that never goes back */
  constructor(database: DatabaseSync, leaseMs: number, nowMs: () => number) {
    this.#read = database.prepare(LEADER);
    this.#leaseMs = leaseMs;
    this.#nowMs = nowMs;
    this.#last = leaderOf(database);
    this.#changedMs = nowMs();
  }

  /** The state at the last check. */
  get leader(): Leader {
    return this.#last;
  }

  /**
   * Whether the lead is vacant: there is no leader, its process is gone, or it has been silent for a whole lease. A
   * leader stops by itself when that has passed since it last asked for more, which is earlier than it was seen here.
   */
  isVacant(): boolean {
    const leader = this.#read.get() as unknown as Leader;
    if (leader.term !== this.#last.term || leader.beat !== this.#last.beat) {
      this.#last = leader;
      this.#changedMs = this.#nowMs();
    }
    return leader.process === 0 || isGone(leader) || this.#nowMs() - this.#changedMs >= this.#leaseMs;
  }
}
