import type { Lots } from "../../core/units.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import { mayRest } from "../model/right-of-way.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { VenueHealth } from "../model/venue-health.ts";
import type { VenueOrderEvent, VenueRefusal } from "../model/venue-port.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { ExecutionPolicy } from "./execution-policy.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { isFinal } from "../model/order-status.ts";
import { doubled } from "./order-timers.ts";
import type { OrderTracker } from "./order-tracker.ts";
import type { Orders } from "./orders.ts";
import { fillableLots, outcomeOf } from "./replace.ts";

export interface VenueAnswersOptions {
  readonly policy: ExecutionPolicy;
  readonly host: ExecutionHost;
  readonly orders: Orders;
  readonly tracker: OrderTracker;
  /** By venue. */
  readonly health: readonly VenueHealth[];
  readonly requestAccount: (venue: number) => void;
  readonly submitAgain: (order: OrderRecord) => void;
}

type Status = Extract<VenueOrderEvent, { kind: "status" }>;

/** Handles venues' order events, which may be late, reordered or duplicated. */
export class VenueAnswers {
  readonly #options: VenueAnswersOptions;

  constructor(options: VenueAnswersOptions) {
    this.#options = options;
  }

  onEvent(venue: number, event: VenueOrderEvent): void {
    const { host, orders, health, tracker } = this.#options;
    health[venue].on("answered");
    const order = orders.of(event.clientOrderId);
    if (event.kind === "filled") {
      this.bookFill(event.fill);
      return;
    }
    if (order === undefined) {
      host.alarm({ kind: "strayEvent", venue, event });
      return;
    }
    if (isHalt(event)) host.alarm({ kind: "haltedByVenue", venue });
    // An answer about a refused attempt does not apply to the next attempt.
    if (isFinal(order.status) || event.clientOrderId !== order.clientOrderId) return;
    switch (event.kind) {
      case "accepted":
        health[venue].onSuccess(order.status === "submitted" ? host.nowNs - (order.sentNs ?? 0) : undefined);
        order.restsAtTicks ??= event.limitTicks;
        tracker.acknowledge(order);
        tracker.settle(order, "accept");
        break;
      case "rejected":
        this.#onRejected(order, event.refusal);
        break;
      case "replaced":
        if (event.revision !== order.replace?.revision) break;
        order.restsAtTicks = event.limitTicks;
        tracker.endReplace(order, "replaced", event.reason);
        break;
      case "replaceRejected":
        if (event.revision !== order.replace?.revision) break;
        // "Unknown order" may answer a duplicate of a replace that succeeded.
        if (event.refusal === undefined) tracker.loseTrack(order);
        else tracker.endReplace(order, "kept", event.refusal.reason);
        break;
      case "canceled":
      case "expired":
        // With a fill outstanding, the open quantity would be overstated.
        if (order.earlierLots + (event.filledLots ?? 0) > order.filledLots) tracker.loseTrack(order);
        else this.#onEnded(order, event.kind, event.reason);
        break;
      case "sendFailed":
      case "cancelRejected":
        tracker.loseTrack(order);
        break;
      case "status":
        this.#onStatus(order, event);
    }
  }

  /** Takes a fill, however it was learned of. @returns what the portfolio made of it */
  bookFill(fill: VenueFill): FillOutcome {
    const { host, orders, tracker } = this.#options;
    const order = orders.of(fill.clientOrderId);
    if (order !== undefined) {
      const carrier = orders.carrierOf(order);
      if (carrier !== undefined && !isFinal(order.status)) {
        // A stop's sale has overtaken its entry's purchase, and would be booked as a short. The queries bring both again.
        tracker.loseTrack(carrier);
        tracker.loseTrack(order);
        return { kind: "duplicate" };
      }
      order.hasTraded = true;
    }
    const outcome = host.book(fill, order);
    if (order !== undefined && outcome.kind === "booked") this.#onBooked(order, fill);
    return outcome;
  }

  #onBooked(order: OrderRecord, fill: VenueFill): void {
    const { host, tracker } = this.#options;
    order.filledLots += fill.qtyLots;
    if (host.writesFills?.(fill.market) !== true) host.write({ kind: "fillBooked", order: order.plan.number, fill });
    if (isFinal(order.status)) return;
    if (order.filledLots >= fillableLots(order)) tracker.close(order, "filled");
    else if (order.status === "submitted") tracker.settle(order, "fill");
    // For an order in an unknown state this event may be stale: wait for the query's answer.
    else if (order.status !== "unknown") tracker.step(order, "fill");
  }

  #onEnded(order: OrderRecord, status: "canceled" | "expired", reason?: string): void {
    if (order.isLosingStop && !order.isUnwanted) this.#sendWithoutStop(order);
    else this.#options.tracker.close(order, status, reason);
  }

  /** Sends the rest of an entry as a plain order. Its last attempt is known to be over, and all its fills are booked. */
  #sendWithoutStop(entry: OrderRecord): void {
    const { tracker, submitAgain } = this.#options;
    tracker.markUnsent(entry);
    tracker.dropCarried(entry);
    // An observer of the stop's end may have canceled the entry.
    if (!isFinal(entry.status)) submitAgain(entry);
  }

  #onRejected(order: OrderRecord, refusal: VenueRefusal): void {
    const { host, policy, health, tracker, orders } = this.#options;
    const mayBeStopsFault = !refusal.isRetryable && orders.carriedBy(order) !== undefined;
    if (mayBeStopsFault && !order.isUnwanted) return this.#sendWithoutStop(order);
    const venue = tracker.venueOf(order);
    // An exchange that takes no stops may well take other orders.
    const isOrdinary = refusal.isOrdinary === true || order.plan.stop !== undefined;
    if (!isOrdinary && health[venue].onFailure(host.nowNs, policy, refusal))
      host.alarm({ kind: "venueExcluded", venue });
    const mayTryAgain =
      refusal.isRetryable &&
      !order.isUnwanted &&
      order.filledLots === order.earlierLots &&
      order.attempt + 1 < policy.attemptsMax &&
      health[venue].isOpen(host.nowNs);
    if (!mayTryAgain) {
      order.words = refusal.words;
      tracker.close(order, order.earlierLots > 0 ? "canceled" : "rejected", refusal.reason);
      return;
    }
    tracker.markUnsent(order);
    tracker.waitFor(order, doubled(policy.retryPauseNs, order.attempt));
  }

  #onStatus(order: OrderRecord, answer: Status): void {
    const { host, policy, health, tracker, requestAccount } = this.#options;
    const { status, filledLots, query } = answer;
    // An older query was answered of an older state.
    if (order.status !== "unknown" || query !== order.query) return;
    if (order.earlierLots + filledLots > order.filledLots) {
      if (status === "done" && answer.lacksFills === true) this.#freeRest(order, order.earlierLots + filledLots);
      // The fills themselves come with the account: without them there is no price to book. Then it is asked again.
      host.alarm({ kind: "fillsMissing", order: order.plan.number });
      requestAccount(tracker.venueOf(order));
      return;
    }
    const replaced = outcomeOf(order, answer, policy.arrivalNs);
    if (replaced === "replaced") order.restsAtTicks = undefined;
    if (replaced !== undefined)
      tracker.endReplace(order, replaced, status === "working" ? "unanswered" : "unknownOrder");
    if (isFinal(order.status)) return;
    if (order.replace !== undefined && answer.terms !== undefined) {
      // A move is in doubt, so the order is queried again. Its cancel may have been lost too.
      if (order.isUnwanted) tracker.requestCancel(order, 0);
      return;
    }
    if (status === "working") {
      // The order's terms are unknown while a replace may be in flight, so it is queried again.
      if (order.replace !== undefined) return;
      tracker.acknowledge(order);
      tracker.settle(order, "accept");
      return;
    }
    if (status === "done") {
      this.#onEnded(order, "canceled");
      return;
    }
    // Not found: it may have been on its way, unless it was asked for later than any message can arrive.
    const sentNs = order.sentNs ?? host.nowNs;
    if (order.queriedNs - sentNs <= policy.arrivalNs) return;
    const venue = tracker.venueOf(order);
    // An earlier epoch's order may never have been sent, which is not the venue's fault.
    const isLost = !order.isAcknowledged;
    if (isLost && health[venue].onFailure(host.nowNs, policy)) host.alarm({ kind: "venueExcluded", venue });
    order.isGivenUp = order.plan.stop === undefined && host.takesLateOrders?.(order.plan.market) === true;
    // Without a reason, the order is sent again.
    const reason = order.isGivenUp && host.onlyCloses?.(order) !== true ? "unknownFate" : undefined;
    tracker.close(order, order.filledLots > 0 && reason === undefined ? "canceled" : "rejected", reason);
  }

  /** Cuts an exit that has ended to what it has filled, so that the rest of its position need not wait for its fills. */
  #freeRest(order: OrderRecord, endedLots: Lots): void {
    const { plan } = order;
    if (!plan.reduceOnly || mayRest(plan) || plan.stop !== undefined) return;
    if (endedLots >= plan.qtyLots) return;
    order.plan = { ...plan, qtyLots: endedLots };
    order.restLots = plan.qtyLots - endedLots;
    this.#options.host.release?.(order, order.restLots);
  }
}

function isHalt(event: VenueOrderEvent): boolean {
  if (event.kind === "canceled") return event.isHalt === true;
  return (event.kind === "rejected" || event.kind === "replaceRejected") && event.refusal?.isHalt === true;
}
