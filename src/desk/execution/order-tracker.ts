import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskListing } from "../model/listing.ts";
import type { VenueHealth } from "../model/venue-health.ts";
import type { Dispatcher } from "./dispatcher.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { ExecutionPolicy } from "./execution-policy.ts";
import type { OrderRecord, ReplaceOutcome } from "../model/order-record.ts";
import type { OrderStatus, OrderStep } from "../model/order-status.ts";
import { isFinal, isSettled, nextStatus } from "../model/order-status.ts";
import { doubled, OrderTimers } from "./order-timers.ts";
import type { Orders } from "./orders.ts";
import { endReplace } from "./replace.ts";

export interface OrderTrackerOptions {
  readonly listing: DeskListing;
  readonly policy: ExecutionPolicy;
  readonly host: ExecutionHost;
  readonly orders: Orders;
  readonly dispatcher: Dispatcher;
  readonly health: readonly VenueHealth[];
}

/** Drives each order's state machine. An order in an unknown state is queried until the venue answers. */
export class OrderTracker {
  readonly #options: OrderTrackerOptions;
  readonly #timers: OrderTimers;

  constructor(options: OrderTrackerOptions) {
    this.#options = options;
    this.#timers = new OrderTimers(options.host);
  }

  venueOf({ plan }: OrderRecord): number {
    return this.#options.listing.markets[plan.market].venue;
  }

  step(order: OrderRecord, step: OrderStep): void {
    order.status = nextStatus(order.status, step, order.filledLots) ?? order.status;
  }

  /** Something is due of the order, or of its venue, when that time is over. */
  waitFor(order: OrderRecord, delayNs: Nanos): void {
    this.#timers.start(order, delayNs);
  }

  /** The order leaves now, with the stop that it carries. */
  markSent(order: OrderRecord): void {
    const { host, orders, policy } = this.#options;
    this.step(order, "send");
    order.sentNs = host.nowNs;
    this.waitFor(order, policy.answerNs);
    const carried = orders.carriedBy(order);
    if (carried !== undefined) this.markSent(carried);
  }

  /** Neither the order nor the stop that it carries is at the venue, and another attempt will follow. */
  markUnsent(order: OrderRecord): void {
    order.status = "initialized";
    order.sentNs = undefined;
    order.isLosingStop = false;
    this.#timers.stop(order);
    const carried = this.#options.orders.carriedBy(order);
    if (carried !== undefined) this.markUnsent(carried);
  }

  /** The stop that an entry carries will never begin, because the attempt has ended without filling wholly. */
  dropCarried(entry: OrderRecord): void {
    const carried = this.#options.orders.carriedBy(entry);
    if (carried !== undefined) this.close(carried, "canceled");
  }

  /** Records that the venue accepted the order, explicitly or not. */
  acknowledge(order: OrderRecord): void {
    if (order.isAcknowledged) return;
    order.isAcknowledged = true;
    this.#options.host.onAccepted(order);
  }

  /** Marks the order as working, and carries out deferred requests. */
  settle(order: OrderRecord, step: OrderStep): void {
    if (order.status === "pendingCancel" || order.replace !== undefined) return;
    this.step(order, step);
    if (order.isUnwanted) {
      this.requestCancel(order, this.#options.dispatcher.durable);
      return;
    }
    this.#timers.stop(order);
    order.queries = 0;
    this.#options.host.onSettled(order);
  }

  requestCancel(order: OrderRecord, durableAfter: number): void {
    const { policy, listing } = this.#options;
    this.step(order, "askCancel");
    this.#send("cancel", order, durableAfter);
    this.waitFor(order, policy.answerNs + listing.cancelNs[this.venueOf(order)]);
  }

  /** Completes a replace. @param reason why it was refused, or the venue's note on queue priority */
  endReplace(order: OrderRecord, outcome: ReplaceOutcome, reason = "none"): void {
    const { host } = this.#options;
    host.write({ kind: "replaceEnded", order: order.plan.number, outcome });
    endReplace(order, outcome);
    host.onReplaced(order, outcome, reason);
    if (order.filledLots >= order.plan.qtyLots) this.close(order, "filled");
    else if (order.status === "pendingReplace") this.settle(order, "accept");
  }

  /** Marks the order's state as unknown. */
  loseTrack(order: OrderRecord): void {
    if (order.status === "unknown") return;
    this.step(order, "loseTrack");
    this.query(order);
  }

  query(order: OrderRecord): void {
    const { host, policy, health } = this.#options;
    // An exchange that has not joined the desk has an alert of its own, so its queries count from when it joins.
    // Nor can an order's fills be learned during the search for lost orders.
    const { state, awaitsLostOrders } = health[this.venueOf(order)];
    order.queries = state.account === "awaited" || awaitsLostOrders ? 1 : order.queries + 1;
    order.query = 0;
    if (order.queries === policy.queriesUntilAlarm) {
      host.alarm({ kind: "orderUnknown", order: order.plan.number, queries: order.queries });
    }
    this.#send("query", order, 0);
    this.waitFor(order, Math.min(doubled(policy.answerNs, order.queries - 1), policy.queryNsMax));
  }

  /** Cuts short the pause before an unknown order's next query. The last query still gets its time to be answered. */
  querySoon(order: OrderRecord): void {
    const { host, policy } = this.#options;
    const hasQueryLeft = order.query !== 0;
    if (order.status !== "unknown" || !hasQueryLeft) return;
    this.waitFor(order, Math.max(0, order.queriedNs + policy.answerNs - host.nowNs));
  }

  #send(kind: "cancel" | "query", order: OrderRecord, durableAfter: number): void {
    const { dispatcher, host } = this.#options;
    const { number, agent } = order.plan;
    dispatcher.add(this.venueOf(order), {
      kind,
      order: number,
      agent,
      durableAfter,
      sinceNs: host.nowNs,
      untilNs: Infinity,
    });
  }

  close(order: OrderRecord, status: OrderStatus, reason = "none"): void {
    const { host, orders } = this.#options;
    assert(isFinal(status), "an order is closed in a final state");
    order.status = status;
    order.reason = reason;
    order.closedNs = host.nowNs;
    this.#timers.stop(order);
    orders.close(order);
    host.write({ kind: "orderClosed", order: order.plan.number, status, ...(order.isGivenUp && { isGivenUp: true }) });
    host.onFinal(order);
    if (status !== "filled") this.dropCarried(order);
    // The entry has ended with its stop, or had filled before.
    const carrier = orders.carrierOf(order);
    if (carrier !== undefined && isSettled(carrier)) this.loseTrack(carrier);
  }
}
