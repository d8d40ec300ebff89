import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";

/** How long the parts that a desk depends on may be silent or late before an alert is raised. */
export interface HealthPolicy {
  /** Without a new price of a market. */
  readonly feedAgeNsMax: Nanos;
  /** Without an account of a venue's that could be compared. */
  readonly venueSilenceNsMax: Nanos;
  /** How late the desk's timers may fire. */
  readonly lagNsMax: Nanos;
  /** How long an entry of the journal may take until it is durable. */
  readonly journalLagNsMax: Nanos;
  /** Until orders that a kill cancels must be gone. */
  readonly killNsMax: Nanos;
}

export const DEFAULT_HEALTH_POLICY: HealthPolicy = {
  feedAgeNsMax: NS_PER_MINUTE,
  venueSilenceNsMax: NS_PER_MINUTE,
  lagNsMax: 250 * NS_PER_MILLISECOND,
  journalLagNsMax: NS_PER_SECOND,
  killNsMax: NS_PER_MINUTE / 6,
};
