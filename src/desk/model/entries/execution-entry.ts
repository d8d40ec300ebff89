import type { Lots, Nanos } from "../../../core/units.ts";
import type { VenueFill } from "../venue-fill.ts";
import type { OrderPlan, PlannedReplace, ReplaceOutcome } from "../order-record.ts";
import type { OrderStatus } from "../order-status.ts";

/**
 * Journal entries from which a restarted desk learns which orders it may have sent. An order is written before it is
 * sent. A power cut can take only the entries of those that an `AheadEntry` has let go ahead of the disk.
 */
export type ExecutionEntry =
  | { readonly kind: "orderPlaced"; readonly plan: OrderPlan }
  | { readonly kind: "orderRetried"; readonly order: number; readonly attempt: number }
  /** `isFinal` is set if the desk ends a strategy's limit order that is not to be placed again. */
  | { readonly kind: "cancelWanted"; readonly order: number; readonly isFinal?: true }
  | { readonly kind: "replaceWanted"; readonly order: number; readonly replacement: PlannedReplace }
  | { readonly kind: "replaceEnded"; readonly order: number; readonly outcome: ReplaceOutcome }
  | { readonly kind: "fillBooked"; readonly order: number; readonly fill: VenueFill }
  | { readonly kind: "orderClosed"; readonly order: number; readonly status: OrderStatus; readonly isGivenUp?: true }
  /** Orders finished before this time are discarded: their fills will not be reported again. */
  | { readonly kind: "ordersForgotten"; readonly closedBeforeNs: Nanos }
  | {
      readonly kind: "orderKept";
      readonly plan: OrderPlan;
      readonly attempt: number;
      readonly filledLots: Lots;
      readonly earlierLots?: Lots | undefined;
      readonly isUnwanted: boolean;
      /** Left out where it never was to be replaced, or nothing is under way. */
      readonly revision?: number | undefined;
      readonly replacement?: PlannedReplace | undefined;
      /** How and when it ended; undefined where it may be working. */
      readonly closed: { readonly status: OrderStatus; readonly atNs: Nanos; readonly isGivenUp?: true } | undefined;
    };
