import { RECORD_WORDS, RecordKind } from "./record.ts";

/** Inputs to a desk from outside its run: the state of its sessions and its journal, and the operator's commands. */

/** `sessionChanged`: the session with the sending venue is up (1) or lost (0). */
export const SessionWord = { kind: 0, isUp: 4 } as const;

/**
 * `operateDesk`: `scope` is the desk's number of it, `grade` the index in `KILL_GRADES` or in `STRATEGY_STATES`;
 * `item` the number of a fill to assign to an agent, of a quarantined market data message to retry, or of the kill
 * switch's operator in `OUTSIDE_HANDS`. To change a limit, `item` is its index in `LIMITS` and `value` a float64.
 * To close a position, `scope` is its agent's and `item` its market.
 */
export const OperateDeskWord = { kind: 0, action: 4, scope: 5, grade: 6, item: 7, value: 8 } as const;

export const DeskAction = {
  engageKill: 1,
  /** Ends the kill that `engageKill` with the same words would engage, and those like it. */
  releaseKill: 2,
  reconcile: 3,
  switchStrategy: 4,
  claimFill: 5,
  retryMessage: 6,
  changeLimit: 7,
  acceptAccounts: 8,
  closePosition: 9,
  resetPeaks: 10,
  /** `item` is the market, and `value` the price in ticks. `scope` is the agent that gives up its position, or the house for all that is stuck. */
  giveUp: 11,
  /** Lifts the halt of the last shutdown at `scope`, and no other kill. */
  endShutdown: 12,
} as const;
export type DeskAction = (typeof DeskAction)[keyof typeof DeskAction];

/** `journalChanged`: the disk has everything up to `entry`, a float64; or writing fails at the moment. */
export const JournalWord = { kind: 0, isFailing: 4, entry: 6 } as const;

/** Creates an `operateDesk` for a desk. */
export function deskOperation(action: DeskAction, { scope = 0, grade = 0, item = 0, value = 0 } = {}): Int32Array {
  const record = new Int32Array(RECORD_WORDS);
  record[OperateDeskWord.kind] = RecordKind.operateDesk;
  record[OperateDeskWord.action] = action;
  record[OperateDeskWord.scope] = scope;
  record[OperateDeskWord.grade] = grade;
  record[OperateDeskWord.item] = item;
  new Float64Array(record.buffer)[OperateDeskWord.value >> 1] = value;
  return record;
}

/** Creates a `sessionChanged` for a venue's port. */
export function sessionChange(session: "up" | "down"): Int32Array {
  const record = new Int32Array(RECORD_WORDS);
  record[SessionWord.kind] = RecordKind.sessionChanged;
  record[SessionWord.isUp] = session === "up" ? 1 : 0;
  return record;
}

/** Creates a `journalChanged` for a desk: the last entry on disk, or that writing fails. */
export function journalChange(change: number | "failing"): Int32Array {
  const record = new Int32Array(RECORD_WORDS);
  record[JournalWord.kind] = RecordKind.journalChanged;
  if (change === "failing") record[JournalWord.isFailing] = 1;
  else new Float64Array(record.buffer)[JournalWord.entry >> 1] = change;
  return record;
}
