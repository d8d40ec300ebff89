import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { TimeInForce } from "../../model/order-flags.ts";
import type { Side } from "../../model/side.ts";
import type { MarketRules } from "./market-rules.ts";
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
  /** The bid for an early place in a block. Venues without blocks ignore it. */
  readonly priorityFeeGwei?: number | undefined;
}

/** A stop that rests at a venue. With a target it is still one order: both share its id and its lots. */
export interface RestingStop {
  readonly triggerTicks: Ticks;
  /** The worst price once it is triggered; any if left out. */
  readonly limitTicks?: Ticks | undefined;
  readonly targetTicks?: Ticks | undefined;
}

/** Whose a swap is. A wallet may end a failed exit before that is final, because it guards the same agent's next swaps. */
export interface SwapOwner {
  readonly agent: number;
  /** How much worse than its quote it may trade, if it is an exit. */
  readonly exitSlippageMillionths: number;
}

/** An order as it leaves the desk. */
export interface OutgoingOrder {
  readonly market: number;
  readonly clientOrderId: string;
  readonly side: Side;
  readonly qtyLots: Lots;
  /** Market orders have one too: the desk never accepts an unlimited price. */
  readonly limitTicks: Ticks;
  /** Set for a market order, whose limit only protects it. */
  readonly isAtMarket?: true | undefined;
  readonly timeInForce: TimeInForce;
  readonly postOnly: boolean;
  readonly handling?: OrderHandling | undefined;
  /** Whether orders of ours that it meets are canceled, where otherwise it would trade with them. */
  readonly cancelsOwn?: boolean | undefined;
  /** It only reduces the account's position, and the venue is to see to that if it can. Only with `MarketRules`. */
  readonly reducesAccount?: true | undefined;
  /** Makes it a protective stop, whose prices replace `limitTicks`. Only if the market's rules offer that. */
  readonly stop?: RestingStop | undefined;
  /**
   * The id of a stop that the same request cancels first. If that one has traded or ended, this one is refused. After
   * a refusal the old stop may or may not be gone.
   */
  readonly supersedes?: string | undefined;
  /**
   * A stop for the coins that this purchase receives, which begins once the purchase has wholly filled. Until then those
   * coins are locked, and canceling either order cancels both. A refusal is of both.
   */
  readonly carries?: { readonly clientOrderId: string; readonly triggerTicks: Ticks } | undefined;
  /** Set at a pool on a chain that may reorganise. */
  readonly swap?: SwapOwner | undefined;
}

/** A working order's new terms. */
export interface OrderReplacement {
  /** Counted up with each replace of the order from 1 on: no venue lets an earlier one undo a later one. */
  readonly revision: number;
  readonly limitTicks: Ticks;
  /** In all, fills included, so that one which happens meanwhile does not make the order larger than it was wanted. */
  readonly qtyLots: Lots;
}

/**
 * The interface of every venue adapter. Each call returns at once; results arrive as events, which the execution stage
 * must expect to be late, reordered, duplicated or lost.
 */
export interface VenuePort {
  /** What `requestAccount` can report; everything if left out. */
  readonly coverage?: AccountCoverage;
  /** Set at a real exchange, where `replace` is only for quotes, and only in markets whose rules have `moves`. */
  readonly replacesOnlyQuotes?: true;
  submit(order: OutgoingOrder): void;
  cancel(market: number, clientOrderId: string): void;
  /**
   * Changes a working order in one message. Left out where the venue cannot: orders are canceled there, and others sent. An
   * order that is filled already as far as it is wanted is canceled.
   */
  replace?(market: number, clientOrderId: string, replacement: OrderReplacement): void;
  /** Requests an order's status. The answer carries the query's number. */
  query(market: number, clientOrderId: string, query: number): void;
  /** Cancels everything that rests there of ours, known to us or not, except protective stops. */
  cancelAll(): void;
  /** Makes the venue refuse all further orders of the account. Left out if it has no such switch. */
  halt?(): void;
  /** Asks for all of the account at once, with the fills that happened since that time. */
  requestAccount(fillsSinceNs: Nanos): void;
}

/**
 * Why a venue refused a request. `isRetryable`: it may succeed later. `isOrdinary`: it concerns the order, such as a
 * post-only order that would cross, and not the venue's health. `isBan`: the venue refuses orders for a while, and
 * further requests prolong that. `isHalt`: it refuses them until its operator releases the account.
 */
export interface VenueRefusal {
  readonly reason: string;
  readonly isRetryable: boolean;
  readonly isOrdinary?: boolean;
  readonly isBan?: boolean;
  readonly isHalt?: boolean;
  /** What a real exchange has answered, for people: one short line of plain text, without secrets. */
  readonly words?: string;
}

/**
 * An order event from a venue or its connection. A refusal by the venue is *definite*: the order does not exist. That a
 * message could not be sent, or was not answered, says nothing about the order.
 */
export type VenueOrderEvent =
  /** `limitTicks`: its resting price, if reported; a post-only order may have been repriced. */
  | { readonly kind: "accepted"; readonly clientOrderId: string; readonly limitTicks?: Ticks }
  | { readonly kind: "rejected"; readonly clientOrderId: string; readonly refusal: VenueRefusal }
  /** The message may or may not have reached the venue. */
  | { readonly kind: "sendFailed"; readonly clientOrderId: string }
  | { readonly kind: "filled"; readonly clientOrderId: string; readonly fill: VenueFill }
  /**
   * `filledLots` is the cumulative fill, if reported, which reveals lost fills. `isHalt`: the venue has halted the
   * whole account.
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
  /** The order is unchanged. Without a refusal, the venue does not know it, as when it is done. */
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
      /** Set if the venue has failed to list the order's fills. */
      readonly lacksFills?: true;
      readonly revision?: number;
      readonly terms?: FoundTerms;
    };

/** An order's price and quantity at a real exchange that moves quotes. It knows no revisions, so these tell what a move did. */
export interface FoundTerms extends Omit<OrderReplacement, "revision"> {
  /** Whether a move that has left may still take effect. On spot, an order that is found canceled may then go on. */
  readonly mayChange: boolean;
}

/** An event about the whole account or the connection. */
export type SessionEvent =
  | { readonly kind: "account"; readonly account: VenueAccount }
  /** Funding was paid or received; the account snapshot has the amount. */
  | { readonly kind: "funded" }
  /** Comes before the first `sessionUp`, and again for the markets whose rules change. */
  | { readonly kind: "rules"; readonly rules: readonly MarketRules[] }
  | { readonly kind: "sessionUp" }
  /** `isSilent`: the exchange has not answered at the desk's start. */
  | { readonly kind: "sessionDown"; readonly isSilent?: true; readonly fault?: string }
  /** That exchange answers now. */
  | { readonly kind: "joined" };

/** The fate of a provisional fill. It carries the whole fill, because it may overtake the fill's own report. */
export interface FinalityEvent {
  readonly kind: "fillFinalized" | "fillReverted";
  readonly fill: VenueFill;
}

export type VenueEvent = VenueOrderEvent | SessionEvent | FinalityEvent;
