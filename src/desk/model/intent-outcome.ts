import type { OrderRecord } from "./order-record.ts";
import type { DeniedReason } from "./denied-reason.ts";
import type { Scope } from "./scope.ts";
import type { Lots } from "../../core/units.ts";

/** An intent's immediate outcome. */
export type IntentOutcome =
  | { readonly kind: "placed"; readonly order: OrderRecord; readonly clampedBy: DeniedReason | undefined }
  /** The order stands as it was until the venue has changed it. */
  | { readonly kind: "replacing"; readonly order: OrderRecord; readonly clampedBy: DeniedReason | undefined }
  | {
      readonly kind: "denied";
      readonly reason: DeniedReason;
      readonly finding: Readonly<Finding>;
      /** With `minNotional`: the check that cut the order below it. */
      readonly clampedBy?: DeniedReason | undefined;
    };

/** The limit that was hit, its scope, and the measured value. */
export interface Finding {
  scope: Scope | undefined;
  limit: number;
  found: number;
}

/** The risk stage's answer as an agent gets it. */
export interface RiskVerdict {
  /** The lots that may be sent; 0 if the order is denied. */
  readonly lots: Lots;
  /** The rule that denied the order, or cut it. */
  readonly rule: DeniedReason | undefined;
  readonly finding: Finding | undefined;
}
