import type { ParentPlan, ParentProgress } from "../parent-plan.ts";

/** Journal entries for parent orders. Their parts and fills are in the order entries. */
export type ParentEntry =
  /** It is worked from now on; in a checkpoint, as it stands. */
  | {
      readonly kind: "parentHeld";
      readonly number: number;
      readonly plan: ParentPlan;
      readonly progress: ParentProgress;
      readonly isUnwanted: boolean;
    }
  | { readonly kind: "parentCanceled"; readonly number: number }
  | { readonly kind: "parentEnded"; readonly number: number }
  /** In a checkpoint: the next one's number, so that none is given twice and a late fill finds its own. */
  | { readonly kind: "parentsCounted"; readonly next: number };
