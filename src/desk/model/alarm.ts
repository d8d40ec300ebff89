import type { Nanos } from "../../core/units.ts";
import type { VenueOrderEvent } from "./venue-port.ts";

/** Market data problems that need an operator's attention. */
export type IngestAlarm =
  /** The connection is lost, or nothing comes over it; it is opened again by itself. */
  | { readonly kind: "providerDown"; readonly provider: number }
  | { readonly kind: "providerUp"; readonly provider: number }
  /** A venue's data comes from another provider from now on; `isBack`: from the one that is preferred again. */
  | { readonly kind: "failedOver"; readonly from: number; readonly to: number; readonly isBack: boolean }
  /** A provider's gaps, rejects or delays have passed their limits, though it still delivers; or have come back. */
  | { readonly kind: "providerDegraded"; readonly provider: number; readonly reason: string }
  | { readonly kind: "providerRecovered"; readonly provider: number }
  /** The book has a gap, and a snapshot was requested. */
  | { readonly kind: "bookLost"; readonly provider: number; readonly market: number; readonly reason: string }
  /** Trades that no provider has brought. */
  | { readonly kind: "tradesMissed"; readonly market: number; readonly first: number; readonly last: number };

/** Something that a person should look at. */
export type ExecutionAlarm =
  | { readonly kind: "orderUnknown"; readonly order: number; readonly queries: number }
  | { readonly kind: "fillsMissing"; readonly order: number }
  | { readonly kind: "venueExcluded"; readonly venue: number }
  /** The venue takes no orders of the account any more. */
  | { readonly kind: "haltedByVenue"; readonly venue: number }
  | { readonly kind: "exitBlocked"; readonly agent: number; readonly market: number; readonly reason: string }
  | { readonly kind: "strayEvent"; readonly venue: number; readonly event: VenueOrderEvent }
  /** An agent has thrown. It is restarted after that time, or not at all. */
  | {
      readonly kind: "agentFailed";
      readonly agent: number;
      readonly message: string;
      readonly restartsNs: Nanos | undefined;
    };
