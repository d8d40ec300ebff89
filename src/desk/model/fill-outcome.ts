export type FillOutcome =
  | { readonly kind: "booked"; readonly subAccount: number }
  | { readonly kind: "duplicate" }
  | { readonly kind: "quarantined"; readonly number: number; readonly reason: QuarantineReason }
  /** The quarantine is full: nothing was booked, and the desk must halt. */
  | { readonly kind: "refused" };

/** Why a fill is not booked as it comes. */
export type QuarantineReason =
  /** The order was never registered with the portfolio. */
  | "unknownOrder"
  /** The order is one of another instrument, or of the other side. */
  | "notAsOrdered"
  /** With it, more is filled than was ordered. */
  | "moreThanOrdered";
