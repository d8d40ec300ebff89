import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { TimerHandle } from "../../kernel/actor.ts";
import type { OrderReplacement, OutgoingOrder } from "./venue-port.ts";
import type { PartOf } from "./contingent-order.ts";
import type { Exits } from "./exits.ts";
import type { OrderStatus } from "./order-status.ts";
import { type OrderLabel, isByDesk, isForRebalancing, isOfHedgeRule } from "./order-label.ts";
import { mayRest } from "./right-of-way.ts";

/** The order to send, as approved by the risk stage. */
export interface OrderPlan extends Omit<OutgoingOrder, "clientOrderId" | "limitTicks" | "isAtMarket" | "carries"> {
  /** Undefined for an order at the market. */
  readonly limitTicks: Ticks | undefined;
  /** The desk's number of the order, under which the risk stage has set aside what it could cost. */
  readonly number: number;
  readonly agent: number;
  /** The agent's number of the intent that it came from. */
  readonly intent: number;
  /** Whether it is to close what its agent holds, and no more. */
  readonly reduceOnly: boolean;
  /** The worst price that was reckoned with when it was looked at. */
  readonly worstTicks: Ticks;
  /** The mid at which it was decided on, in half ticks; 0 where there was none. */
  readonly midHalfTicks: number;
  /** Exits for the resulting position. */
  readonly exits?: Exits | undefined;
  /** Of which order that waited at the desk it is a part. */
  readonly part?: PartOf | undefined;
  /** Of which large order it is a part. */
  readonly parent?: number | undefined;
  /** For a stop that leaves in one request with its entry: that entry's number. */
  readonly carriedBy?: number | undefined;
  readonly label?: OrderLabel | undefined;
}

/** An order's new terms, and the mid at which they were decided, in half ticks. */
export interface PlannedReplace extends OrderReplacement {
  readonly midHalfTicks: number;
}

/** A replace, from before it is sent until its outcome is known. */
export interface PendingReplace extends PlannedReplace {
  /** When it was handed to the venue; undefined where it has not left. */
  sentNs: Nanos | undefined;
}

/** An order on its way to its final state. */
export interface OrderRecord {
  /** Another one after each replace. */
  plan: OrderPlan;
  status: OrderStatus;
  /** The attempt number, incremented after each retryable refusal. */
  attempt: number;
  clientOrderId: string;
  filledLots: Lots;
  /** The part of `filledLots` that earlier attempts have filled. The venue counts each attempt from 0. */
  earlierLots: Lots;
  /** Whether a fill has been reported in this epoch. It is set before observers hear of the fill, unlike `filledLots`. */
  hasTraded: boolean;
  /** The desk has canceled the stop that it carries. That ends this attempt too, so its rest is to be sent again. */
  isLosingStop: boolean;
  /** The venue's price of it, where that is known and another one than the plan's may be. */
  restsAtTicks: Ticks | undefined;
  /** The number of replaces requested, and the pending one. */
  revision: number;
  replace: PendingReplace | undefined;
  /** Whether the venue has acknowledged the order. */
  isAcknowledged: boolean;
  /** When it was sent; undefined if not in this epoch. */
  sentNs: Nanos | undefined;
  /** Whether it is to be canceled as soon as it is known where it stands. */
  isUnwanted: boolean;
  /** Whether it is a strategy's order that was canceled only to let an exit go first, or for a halt that passes. The strategy sends it again. */
  isDisplaced: boolean;
  /** Whether a kill that ends entries has met it. No successor may take its place, even if the kill is released meanwhile. */
  isKilled: boolean;
  /** Whether it has ended only because its venue did not know it, although it may still arrive there. */
  isGivenUp: boolean;
  /** What an exit has left unfilled, if its venue has ended it and it stays only until its fills are listed. Otherwise 0. */
  restLots: Lots;
  /** Consecutive status queries. */
  queries: number;
  /** The last question, of which alone the answer counts: its number, 0 until it has left, and when it did. */
  query: number;
  queriedNs: Nanos;
  timer: TimerHandle | undefined;
  /** When it reached its final state; Infinity before that. */
  closedNs: Nanos;
  /** The code of the reason for which it ended. */
  reason: string;
  /** See `VenueRefusal.words`. Set if a refusal has ended it. */
  words: string | undefined;
}

/** Adds an exchange's own words to a text about a refusal, if it gave any. */
export function quoting(text: string, words: string | undefined): string {
  return words === undefined ? text : `${text}: "${words}"`;
}

/** Whether it is a strategy's own limit order for the book. The strategy places it again if the desk has had to take it away. */
export function isRestingOfStrategy(
  plan: Parameters<typeof mayRest>[0] & Pick<OrderPlan, "label" | "part" | "parent">,
): boolean {
  return plan.label?.joins !== undefined && mayRest(plan) && (plan.part ?? plan.parent) === undefined;
}

/**
 * Whether a strategy has asked for this order itself. The desk places, replaces and withdraws the others on its behalf:
 * stops, targets, hedges, sales for rebalancing and flattens. Only a strategy's own orders count for its fill rate.
 */
export function isStrategysOwn(plan: Pick<OrderPlan, "label" | "part" | "stop" | "cancelsOwn">): boolean {
  return !isForExit(plan) && !isByDesk(plan);
}

/** Whether the desk has sent it for a position's stop, target or other exit. */
export function isForExit({ stop, part, cancelsOwn }: Pick<OrderPlan, "part" | "stop" | "cancelsOwn">): boolean {
  return stop !== undefined || (part !== undefined && cancelsOwn === true);
}

/** Whether it closes a position for a kill, a breaker or the end of a trading window. */
export function isOfFlatten(plan: Pick<OrderPlan, "label" | "part">): boolean {
  return isByDesk(plan) && plan.part === undefined && !isOfHedgeRule(plan) && !isForRebalancing(plan);
}

/** An order that has gone nowhere yet. */
export function newOrder(plan: OrderPlan): OrderRecord {
  return {
    plan,
    status: "initialized",
    attempt: 0,
    clientOrderId: "",
    filledLots: 0,
    earlierLots: 0,
    hasTraded: false,
    isLosingStop: false,
    restsAtTicks: undefined,
    revision: 0,
    replace: undefined,
    isAcknowledged: false,
    sentNs: undefined,
    isUnwanted: false,
    isDisplaced: false,
    isKilled: false,
    isGivenUp: false,
    restLots: 0,
    queries: 0,
    query: 0,
    queriedNs: -Infinity,
    timer: undefined,
    closedNs: Infinity,
    reason: "none",
    words: undefined,
  };
}

/** Whether a replace was applied or the order kept its terms. */
export type ReplaceOutcome = "replaced" | "kept";
