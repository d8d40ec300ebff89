import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { TimeInForce } from "../../model/order-flags.ts";
import type { Side } from "../../model/side.ts";
import type { AccountCoverage, VenueAccount } from "./venue-account.ts";
import type { VenueFill } from "./venue-fill.ts";

/** How a venue is to treat an order beyond its price, quantity and time in force. One that cannot refuses the order. */
export interface OrderHandling {
  /** How much of it is shown at a time; all of it if left out. */
  readonly displayLots?: Lots | undefined;
  /** Whether nothing of it is shown. */
  readonly isHidden?: boolean | undefined;
  /** Whether a post-only order that would take is moved away by the venue, in place of being refused. */
  readonly slides?: boolean | undefined;
  /** When an order that is good till a date ends, by the venue's clock. */
  readonly expireTimeNs?: Nanos | undefined;
}

/** An order as it leaves the desk. */
export interface OutgoingOrder {
  readonly market: number;
  readonly clientOrderId: string;
  readonly side: Side;
  readonly qtyLots: Lots;
  /** Orders at the market have one, too: the desk never says that any price will do. */
  readonly limitTicks: Ticks;
  readonly timeInForce: TimeInForce;
  readonly postOnly: boolean;
  readonly handling?: OrderHandling | undefined;
  /** Whether orders of ours that it meets are canceled, where otherwise it would trade with them. */
  readonly cancelsOwn?: boolean | undefined;
}

/** What a working order is to be from now on. */
export interface OrderReplacement {
  /** Counted up with each replace of the order from 1 on: no venue lets an earlier one undo a later one. */
  readonly revision: number;
  readonly limitTicks: Ticks;
  /** In all, fills included, so that one which happens meanwhile does not make the order larger than it was wanted. */
  readonly qtyLots: Lots;
}

/**
 * What every adapter of a venue can do. Each call returns at once; what comes of it arrives as events, late, in any
 * order, more than once, or never: that is for the execution to bear.
 */
export interface VenuePort {
  /** What `requestAccount` can report; everything if left out. */
  readonly coverage?: AccountCoverage;
  submit(order: OutgoingOrder): void;
  cancel(market: number, clientOrderId: string): void;
  /**
   * Changes a working order in one message. Left out where the venue cannot: orders are canceled there, and others sent. An
   * order that is filled already as far as it is wanted is canceled.
   */
  replace?(market: number, clientOrderId: string, replacement: OrderReplacement): void;
  /** Asks what became of an order. The answer bears the query's number. */
  query(market: number, clientOrderId: string, query: number): void;
  /** Cancels everything that rests there of ours, known to us or not. */
  cancelAll(): void;
  /** Makes the venue refuse all further orders of the account. Left out if it has no such switch. */
  halt?(): void;
  /** Asks for all of the account at once, with the fills that happened since that time. */
  requestAccount(fillsSinceNs: Nanos): void;
}

/**
 * Why a venue did not do what it was asked. `isRetryable`: the same may succeed a little later. `isOrdinary`: it is about
 * the order, as when one that must not take liquidity would have, and says nothing of the venue's health. `isBan`: the venue
 * takes no order of ours for a while, and whoever goes on asking makes it longer. `isHalt`: it takes none until somebody there
 * lets the account trade again.
 */
export interface VenueRefusal {
  readonly reason: string;
  readonly isRetryable: boolean;
  readonly isOrdinary?: boolean;
  readonly isBan?: boolean;
  readonly isHalt?: boolean;
}

/**
 * What a venue, or the way to it, tells the desk of an order. A refusal by the venue is *definite*: the order does not
 * exist. That a message could not be sent, or was not answered, says nothing about the order.
 */
export type VenueOrderEvent =
  /** `limitTicks`: where it rests, if the venue says so; one that must not take may have been moved away. */
  | { readonly kind: "accepted"; readonly clientOrderId: string; readonly limitTicks?: Ticks }
  | { readonly kind: "rejected"; readonly clientOrderId: string; readonly refusal: VenueRefusal }
  /** The message may or may not have reached the venue. */
  | { readonly kind: "sendFailed"; readonly clientOrderId: string }
  | { readonly kind: "filled"; readonly clientOrderId: string; readonly fill: VenueFill }
  /**
   * `filledLots` is what was filled until then, where the venue says so: a fill that has got lost shows by it. `isHalt`: the
   * venue has halted the whole account.
   */
  | {
      readonly kind: "canceled";
      readonly clientOrderId: string;
      readonly filledLots?: Lots;
      readonly reason?: string;
      readonly isHalt?: boolean;
    }
  | { readonly kind: "expired"; readonly clientOrderId: string; readonly filledLots?: Lots; readonly reason?: string }
  /** The order could not be canceled: it may be done, or unknown there. */
  | { readonly kind: "cancelRejected"; readonly clientOrderId: string }
  /** `reason`: whether it has kept its place in the queue, in the venue's words. */
  | {
      readonly kind: "replaced";
      readonly clientOrderId: string;
      readonly revision: number;
      readonly limitTicks?: Ticks;
      readonly reason?: string;
    }
  /** The order is as it was; or unknown there, as when it is done, where no refusal says why. */
  | {
      readonly kind: "replaceRejected";
      readonly clientOrderId: string;
      readonly revision: number;
      readonly refusal: VenueRefusal | undefined;
    }
  /** The answer to a query. `revision` is that of the last replace that has changed the order. */
  | {
      readonly kind: "status";
      readonly query: number;
      readonly clientOrderId: string;
      readonly status: "working" | "done" | "notFound";
      readonly filledLots: Lots;
      readonly revision?: number;
    };

/** What a venue tells the desk of the account as a whole, or of the connection. */
export type SessionEvent =
  | { readonly kind: "account"; readonly account: VenueAccount }
  /** Positions have paid for being held, or were paid: the account says how much. */
  | { readonly kind: "funded" }
  | { readonly kind: "sessionUp" }
  | { readonly kind: "sessionDown" };

/** The fate of a provisional fill. It carries the whole fill, because it may overtake the fill's own report. */
export interface FinalityEvent {
  readonly kind: "fillFinalized" | "fillReverted";
  readonly fill: VenueFill;
}

export type VenueEvent = VenueOrderEvent | SessionEvent | FinalityEvent;
