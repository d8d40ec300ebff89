import type { TradeRecord } from "../trade-record.ts";
import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import type { AccountCharge, VenueOrder } from "../venue-account.ts";
import type { VenueFill } from "../venue-fill.ts";
import type { QuarantineReason } from "../fill-outcome.ts";
import type { Side } from "../../../model/side.ts";
import type { FinalityEvent } from "../venue-port.ts";

export type AssetUnits = readonly (readonly [asset: number, units: bigint])[];

/** Journal entries for positions and money, besides the fills of known orders. */
export type PortfolioEntry =
  /** The venue's position or balance was adopted. */
  | { readonly kind: "positionTaken"; readonly market: number; readonly lots: Lots; readonly markTicks: Ticks }
  | { readonly kind: "balanceTaken"; readonly venue: number; readonly asset: number; readonly units: bigint }
  /** The opening state of a venue's account was adopted. See `SeenAccount` for `chargesSinceNs`. */
  | { readonly kind: "accountOpened"; readonly venue: number; readonly chargesSinceNs?: Nanos }
  /** The account traded until then under a journal that is lost. */
  | { readonly kind: "accountTakenOver"; readonly venue: number; readonly asOfNs: Nanos }
  /** An order that rests at a venue and was not ours is the house's from now on. */
  | { readonly kind: "orderAdopted"; readonly order: VenueOrder }
  /** A fill that fits no order, and an operator's decision on it. */
  | { readonly kind: "fillQuarantined"; readonly fill: VenueFill }
  | { readonly kind: "fillClaimed"; readonly quarantined: number; readonly subAccount: number }
  | ChargeEntry
  | FundingOffset
  | PastHoldingsEntry
  | TradesEntry
  /** A sub-account's position; the total if none is named. */
  | {
      readonly kind: "positionKept";
      readonly subAccount: number | undefined;
      readonly market: number;
      readonly position: PositionState;
    }
  | {
      readonly kind: "paymentsKept";
      readonly subAccount: number;
      readonly fees: AssetUnits;
      readonly funding: AssetUnits;
      readonly delisted?: AssetUnits;
      /** See `SubAccount`. */
      readonly receivedAt?: readonly AssetUnits[];
    }
  | {
      readonly kind: "balancesKept";
      readonly venue: number;
      readonly balances: AssetUnits;
      readonly paidElsewhere?: AssetUnits;
    }
  | { readonly kind: "knownOrderKept"; readonly venue: number; readonly order: KnownOrderState }
  | { readonly kind: "quarantineKept"; readonly quarantine: QuarantineState }
  /** At that moment the desk knew every fill of a venue, and the venue had shown each that the desk had booked. */
  | { readonly kind: "accountSettled"; readonly venue: number; readonly asOfNs: Nanos }
  | FinalityEvent
  | FeeInKind
  /** Trades that the desk did not make are not asked for again before this time. */
  | { readonly kind: "outsideForgotten"; readonly venue: number; readonly beforeNs: Nanos }
  | ({ readonly kind: "provisionalKept" } & ProvisionalFill)
  /** A fill that was booked and that no account of the venue's has shown yet. */
  | { readonly kind: "fillUnconfirmed"; readonly fill: VenueFill };

export interface InForeignCurrency {
  /** What 1 of the market's quote asset was worth in the reporting asset. Left out if that is the same asset. */
  readonly quoteWorth?: number;
}

/** A venue's cumulative non-trade charges. */
export interface ChargeEntry extends InForeignCurrency {
  readonly kind: "accountCharged";
  readonly charge: AccountCharge;
  /**
   * By sub-account: the positions that share what is new in it. Undefined if the balances already include it, as with
   * charges from before the desk began.
   */
  readonly heldLots: readonly Lots[] | undefined;
  /** For funding: when they were held. Earlier releases left it out, and kept such funding outside single trades. */
  readonly heldNs?: Nanos;
}

/** Sub-accounts on opposite sides of a contract pay each other funding. The desk's account does not change. */
export interface FundingOffset extends InForeignCurrency {
  readonly kind: "fundingOffset";
  readonly market: number;
  /** The funding time, and when the positions were held that it goes by. */
  readonly atNs: Nanos;
  readonly heldNs: Nanos;
  /** By sub-account, in the quote asset. They add up to 0. */
  readonly receivedUnits: readonly bigint[];
}

/** The state of a market's `PastHoldings`. The three lists have one item for each change of a position. */
export interface PastHoldingsEntry {
  readonly kind: "pastHoldingsKept";
  readonly market: number;
  readonly knownSinceNs: Nanos;
  readonly offsetUntilNs: Nanos;
  readonly timesNs: readonly Nanos[];
  readonly agents: readonly number[];
  readonly changeLots: readonly Lots[];
}

/** An agent's latest trades in a market, oldest first. */
export interface TradesEntry {
  readonly kind: "tradesKept";
  readonly agent: number;
  readonly market: number;
  readonly trades: readonly BookedTrade[];
}

/** A position from flat to flat. Money is in whole units of the quote asset. */
export interface BookedTrade {
  readonly openedNs: Nanos;
  /** While it is open, with its quantities in lots. Left out if the books do not know all of its entries. */
  record?: TradeRecord;
  /** Once it is closed, all that stays of its record: the profit before funding. */
  gain?: number;
  /** Only in journals that have no `record`: see `heldCostOf`. There, an open trade's `gain` is its sales less its purchases and fees. */
  readonly heldCost?: number;
  /** In the reporting asset, unlike the others; positive if it was paid. */
  funding: number;
  /** Both are left out while it is open. */
  closedNs?: Nanos;
  closedBy?: string;
}

/** Fees that were charged in the base asset leave the position, and count in the quote asset at this price. */
export interface FeeInKind {
  readonly kind: "feeTakenInKind";
  /** The desk's number of the purchase that has paid them. Earlier releases left it out. */
  readonly order?: number | undefined;
  readonly agent: number;
  readonly market: number;
  readonly lots: Lots;
  readonly priceTicks: Ticks;
}

/** A booked fill that the venue may still revert. */
export interface ProvisionalFill {
  readonly fill: VenueFill;
  readonly subAccount: number;
}

export interface QuarantinedFill {
  /** Its number, by which it is claimed. */
  readonly number: number;
  readonly reason: QuarantineReason;
  readonly fill: VenueFill;
}

export interface QuarantineState {
  readonly next: number;
  readonly fills: readonly QuarantinedFill[];
}

export interface FifoState {
  readonly realizedUnits: bigint;
  /** FIFO lots, oldest first. */
  readonly parts: readonly (readonly [lots: Lots, costUnits: bigint])[];
}

/** A position as journaled. */
export interface PositionState {
  readonly lots: Lots;
  readonly cashUnits: bigint;
  readonly average: { readonly costUnits: bigint; readonly realizedUnits: bigint };
  readonly fifo: FifoState;
}

/** An order as the portfolio must know it before the venue does: fills are booked for known orders only. */
export interface ExpectedOrder {
  readonly clientOrderId: string;
  readonly market: number;
  /** Whose order it is: a sub-account's number. */
  readonly subAccount: number;
  readonly side: Side;
  readonly qtyLots: Lots;
  /** Reported by the venue, but not placed by this desk. */
  readonly isAdopted?: true;
}

/** A known order as journaled. */
export interface KnownOrderState {
  readonly clientOrderId: string;
  readonly expected: ExpectedOrder | undefined;
  readonly fillIds: readonly string[];
  readonly outsideNs?: Nanos;
  readonly filledLots: Lots;
}
