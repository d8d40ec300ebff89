import type { OrderLabel } from "../order-label.ts";

/** An agent's leave to send orders in one market before the disk has them. */
export interface AheadGrant {
  readonly agent: number;
  readonly market: number;
  /** Set if the orders are a strategy's quotes. One that only the exchange knows gets this label. */
  readonly label?: OrderLabel | undefined;
}

/** The orders that an earlier epoch may have sent, and whose entries were lost with its machine. */
export interface LostWindow {
  /** The order numbers from `from` on, and below `to`. */
  readonly from: number;
  readonly to: number;
  /** The grants at venues that have not been asked yet. */
  readonly grants: readonly AheadGrant[];
}

export type AheadEntry =
  /** All grants that are in force. The journal's tail of that epoch has the entries of the orders that went ahead. */
  | { readonly kind: "aheadGranted"; readonly epoch: number; readonly grants: readonly AheadGrant[] }
  /** The grants have ended. If the journal is not whole, it may lack orders that were sent under them. */
  | { readonly kind: "aheadEnded"; readonly isWhole: boolean }
  | { readonly kind: "lostWindowsKept"; readonly windows: readonly LostWindow[] };
