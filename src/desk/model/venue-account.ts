import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { FundingRate } from "./funding.ts";
import type { VenueFill } from "./venue-fill.ts";

/** An order that rests at a venue, as the venue reports it. */
export interface VenueOrder {
  readonly market: number;
  readonly clientOrderId: string;
  readonly side: Side;
  readonly priceTicks: Ticks;
  /** The order's whole quantity, fills included. */
  readonly qtyLots: Lots;
  readonly filledLots: Lots;
}

/** The account's cumulative non-trade charges in a market; negative for credits. */
export interface AccountCharge {
  readonly market: number;
  /**
   * `funding` is for holding a position, and `fee` for anything else, such as too many messages. `gas` is a fee that was
   * paid in an asset which the desk does not list, so no balance shows it. `liquidation` is no running total: it is all that
   * the ledger has charged for liquidations at `atNs`, including what fills have as a fee.
   */
  readonly kind: "funding" | "fee" | "gas" | "liquidation";
  /** In the quote asset's smallest unit. */
  readonly units: bigint;
  /** When the last of it was charged. */
  readonly atNs: Nanos;
  /** The total goes on from the journal after a restart, so the desk must remember `atNs` too. */
  readonly isContinued?: true;
  /**
   * The part of a continued total that was charged in the last minutes up to `atNs`. A restart sums those minutes anew,
   * since the exchange may have listed another payment of them meanwhile.
   */
  readonly recentUnits?: bigint;
}

export interface AccountBalance {
  readonly asset: number;
  readonly units: bigint;
  /** How far rounding may have moved the desk's figure away. Such a difference is adopted without an alert. */
  readonly roundingUnits?: bigint;
}

/** A snapshot of the desk's account at a venue. */
export interface VenueAccount {
  readonly venue: number;
  /** The time of the snapshot, in kernel time. */
  readonly asOfNs: Nanos;
  readonly orders: readonly VenueOrder[];
  /** All fills since that time, which was asked for. */
  readonly fillsSinceNs: Nanos;
  readonly fills: readonly VenueFill[];
  /** Markets that are left out have none. */
  readonly positions: readonly {
    readonly market: number;
    readonly lots: Lots;
    readonly markTicks: Ticks | undefined;
    /** Where the exchange would liquidate it, if it says so. */
    readonly liquidationTicks?: Ticks | undefined;
  }[];
  /**
   * Cumulative; an omitted charge is zero. Undefined if the venue has none. Funding that `isContinued` may be listed once
   * after each payment, oldest first.
   */
  readonly charges?: readonly AccountCharge[] | undefined;
  /** Those that sub-accounts on opposite sides may still owe each other, oldest first. Undefined if the venue tells none. */
  readonly rates?: readonly FundingRate[] | undefined;
  /**
   * Recent changes of balances that no fill or charge in the desk's markets shows, oldest first: transfers, and the
   * results of other positions. They may repeat in later snapshots.
   */
  readonly movements?: readonly { readonly asset: number; readonly units: bigint; readonly atNs: Nanos }[] | undefined;
  /** Anyone can pay into it, as into an address on a chain. */
  readonly isPublic?: true;
  /** Assets that are left out have none. Undefined where the venue does not report them with the rest. */
  readonly balances: readonly AccountBalance[] | undefined;
}

/**
 * Which lists of a `VenueAccount` are complete. From an incomplete list the desk takes the entries, and concludes nothing
 * about what is missing.
 */
export interface AccountCoverage {
  /** All open orders. */
  readonly orders: boolean;
  /** All fills since the requested time. */
  readonly fills: boolean;
  readonly positions: boolean;
  readonly balances: boolean;
}

export const FULL_COVERAGE: AccountCoverage = { orders: true, fills: true, positions: true, balances: true };
