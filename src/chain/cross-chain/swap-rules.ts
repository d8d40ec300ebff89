/** As in contracts/HashTimeLock.sol. */
export const LOCK_STATUSES = ["absent", "locked", "claimed", "refunded"] as const;
export type LockStatus = (typeof LOCK_STATUSES)[number];

/** The initiator chooses the secret, locks first and has the later deadline. */
export type SwapRole = "initiator" | "responder";
/** A party locks and refunds on its own chain, and claims on the other. */
export type SwapMove = "lock" | "claim" | "refund";
/** A party can end with `lost` only if the swap's margin was exceeded. */
export type SwapOutcome = "swapped" | "kept" | "lost";

export interface LockState {
  readonly status: LockStatus;
  /** Until the deadline, by the clock of the lock's chain. */
  readonly timeLeft: number;
}

export interface LockView {
  readonly latest: LockState;
  readonly final: LockState;
}

export interface SwapView {
  readonly role: SwapRole;
  readonly own: LockView;
  readonly other: LockView;
  readonly margin: number;
  /** Whether this party has ever sent a claim. */
  readonly hasRevealed: boolean;
}

/** What an honest party sends now. Moves follow from the chains' state, so one that was undone comes up again. */
export function swapMoves({ role, own, other, margin, hasRevealed }: SwapView): SwapMove[] {
  const isInitiator = role === "initiator";
  const isEarly = (isInitiator ? other : own).latest.timeLeft > margin;
  const isCovered = other.final.status === "locked";
  // A secret cannot be taken back: once it is out, the claim must be repeated however late it is.
  const mayClaim = isInitiator ? hasRevealed || (isCovered && isEarly) : own.latest.status === "claimed";
  const moves: SwapMove[] = [];
  if (mayClaim && other.latest.status === "locked" && other.latest.timeLeft > 0) moves.push("claim");
  if (own.latest.status === "absent" && isEarly && (isInitiator || isCovered)) moves.push("lock");
  if (own.latest.status === "locked" && own.latest.timeLeft <= 0) moves.push("refund");
  return moves;
}

/** Undefined until final blocks have decided the swap. */
export function swapOutcome({ own: { final: own }, other: { final: other } }: SwapView): SwapOutcome | undefined {
  if (own.status === "locked" || (own.status === "absent" && own.timeLeft > 0)) return undefined;
  if (other.status === "claimed") return "swapped";
  if (own.status !== "claimed") return "kept";
  return other.timeLeft > 0 ? undefined : "lost";
}
