/** Why an order is with its strategy, and not at the host. */
export type PauseCause =
  /** An earlier market order must be done first. */
  | "behindOrder"
  /** The desk has taken it away, for an exit or for a halt that passes. */
  | "displaced"
  /** An attempt was refused or fell short. */
  | "retry"
  /** The host did not have it when the strategy started again. */
  | "restart"
  /** It waited for a close, and was canceled or could not leave at that close. */
  | "missedClose";

/** Where a strategy's order is. A pending cancel or replace, and the causes of earlier pauses, outlast a phase. */
export type Phase =
  /** The running handler can still change it, or take it back. */
  | { readonly kind: "unsent" }
  | { readonly kind: "awaitingClose"; readonly sinceMs: number }
  /** Until the host reports its end. So an order of unknown fate is never sent again. */
  | { readonly kind: "atHost" }
  /** `heldSinceMs` is that of an order that was canceled while it waited for a close. The journal keeps it until the end. */
  | { readonly kind: "paused"; readonly why: PauseCause; readonly heldSinceMs?: number | undefined }
  | { readonly kind: "ended" };

export const UNSENT: Phase = { kind: "unsent" };
export const AT_HOST: Phase = { kind: "atHost" };
export const ENDED: Phase = { kind: "ended" };

/** The phases that may follow each one. A new order and a restored one both begin as unsent. */
const FOLLOWERS: Readonly<Record<Phase["kind"], readonly Phase["kind"][]>> = {
  unsent: ["unsent", "awaitingClose", "atHost", "paused", "ended"],
  awaitingClose: ["unsent", "paused", "ended"],
  atHost: ["paused", "ended"],
  paused: ["unsent", "paused", "ended"],
  ended: ["ended"],
};

/** @returns the wanted phase; undefined if it cannot follow the present one */
export function nextPhase(present: Phase, wanted: Phase): Phase | undefined {
  return FOLLOWERS[present.kind].includes(wanted.kind) ? wanted : undefined;
}
