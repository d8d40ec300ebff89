import type { Nanos } from "../../core/units.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { wouldCloseByHand } from "../risk/checks/held-by-hand.ts";
import type { LimitBook } from "../risk/limit-book.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { Scope } from "../model/scope.ts";
import { openForNs } from "../risk/trading-window.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { MarketEvent } from "../model/market-event.ts";
import { hasLossLimit, isAtLossLimit } from "../risk/loss-limit.ts";
import { areEntriesBarred } from "../model/venue-health.ts";
import { isOfHedgeRule } from "../model/order-label.ts";

/**
 * Takes back resting orders that could open positions where that is over since they were sent: a loss has reached its limit, the
 * window has closed, the instrument has come on the restricted list, or a limit has become too small for them. New ones are
 * for the risk stage to deny.
 */
export class RestingRisk implements DeskObserver {
  readonly #path: OrderPath;
  readonly #limits: LimitBook;
  readonly #isValued: () => boolean;
  /** The version of the limits that orders were last held against. */
  #version = 0;
  /** The scopes that have a loss limit. */
  #watched: readonly Scope[];
  /** By market: the best prices last seen. */
  readonly #bids: number[] = [];
  readonly #asks: number[] = [];
  #hasMoved = false;

  /** @param isValued whether it is known what everything is worth */
  constructor(path: OrderPath, limits: LimitBook, isValued: () => boolean) {
    this.#path = path;
    this.#limits = limits;
    this.#isValued = isValued;
    this.#watched = path.risk.desk.scopes.all.filter(hasLossLimit);
  }

  onFill(): void {
    this.#hasMoved = true;
  }

  onMarketEvent({ market }: MarketEvent): void {
    const { bidTicks, askTicks } = this.#path.risk.desk.references[market];
    if (bidTicks === this.#bids[market] && askTicks === this.#asks[market]) return;
    this.#bids[market] = bidTicks;
    this.#asks[market] = askTicks;
    this.#hasMoved = true;
  }

  /** Checks the loss limits if there was a fill or a new price. Called after each event. */
  settle(nowNs: Nanos): void {
    const { risk, execution } = this.#path;
    if (!this.#hasMoved || risk.reservations.count === 0) return;
    this.#hasMoved = false;
    for (const scope of this.#watched) {
      risk.desk.equity.revalue?.(scope.number, nowNs);
      if (!isClosedToRisk(scope, risk.desk, nowNs)) continue;
      for (const { plan } of openingOrders(scope, this.#path)) execution.cancel(plan.number);
    }
  }

  /** Looks at the limits. Called after each valuation, and when they have changed. */
  tick(nowNs: Nanos): void {
    const { risk, execution } = this.#path;
    this.#watched = risk.desk.scopes.all.filter(hasLossLimit);
    for (const scope of risk.desk.scopes.all) {
      if (!isClosedToRisk(scope, risk.desk, nowNs)) continue;
      for (const { plan } of openingOrders(scope, this.#path)) execution.cancel(plan.number);
    }
    for (const { plan } of openingOrders(risk.desk.scopes.portfolio, this.#path))
      if (wouldCloseByHand(risk.desk, plan.market, plan.side)) execution.cancel(plan.number);
    if (this.#version === this.#limits.version || !this.#isValued()) return;
    const orders = risk.ordersBeyondLimits(nowNs);
    for (const order of orders) execution.cancel(order);
    // A fill that beats its cancel uses up headroom, so repeat until all remaining orders fit.
    if (orders.length === 0) this.#version = this.#limits.version;
  }
}

/** Orders of a scope that would take their agents' positions beyond nothing, if all of their side were filled. A hedge is no such order. */
export function openingOrders(scope: Scope, { execution, risk }: OrderPath): readonly OrderRecord[] {
  const { scopes, exposure } = risk.desk;
  return execution.orders.working.filter(
    ({ plan: { agent, market, side, reduceOnly, label } }) =>
      !reduceOnly &&
      !isOfHedgeRule({ label }) &&
      scopes.of(market, agent).includes(scope) &&
      exposure.worst(agent, market, side) > 0,
  );
}

function isClosedToRisk(scope: Scope, desk: RiskDesk, nowNs: Nanos): boolean {
  if (areEntriesBarred(desk.health)) return true;
  return scope.limits.isRestricted === 1 || openForNs(scope, desk, nowNs) === 0 || isAtLossLimit(desk, scope);
}
