import type { Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import { isReached, onlyReduces, signOf } from "./bar-order.ts";
import type { BarClient, BarOrder, FillRules, TickBar } from "./bar-order.ts";
import { BarOrders } from "./bar-orders.ts";
import type { MarginAccount } from "./margin-account.ts";

/**
 * Fills orders in bars. The price jumps to the opening, then moves continuously to one extreme, to the other, and to the
 * close. A bar does not say which extreme came first, so the venue takes the order that is worse for the trader.
 */
export class BarVenue {
  readonly orders: BarOrders;
  /** Bars in which the order of high and low decided about a stop or a liquidation. */
  ambiguousBars = 0;
  /** Whether `open` and `close` stop at the first new order that adds to the position, so that other markets can sell first. */
  holdsPurchases = false;
  /** Hears of the prices at which the way through a bar turns or meets an order, before and after the order acts. */
  onPrice: ((ticks: Ticks) => void) | undefined;
  #held: { readonly bar: TickBar; readonly at: number } | undefined;
  readonly #account: MarginAccount;
  readonly #rules: FillRules;
  #isAmbiguous = false;
  #isOpen = false;
  /** Whether somebody else moves the price through this bar. */
  #isLed = false;

  constructor(account: MarginAccount, rules: FillRules, client: BarClient) {
    this.#account = account;
    this.#rules = rules;
    this.orders = new BarOrders(account, rules, client);
  }

  /** Trades at the opening. Not for a bar in which nobody traded. */
  open(bar: TickBar): void {
    const { orders } = this;
    const against = this.#account.lots > 0 ? -1 : 1;
    orders.lotsLeft = bar.lots;
    if (orders.all.length === 0 && !this.#liquidates(against, extremeOf(bar, against))) return;
    if (this.#liquidates(against, bar.open)) orders.liquidate(bar.open);
    this.#meetFrom(0, bar, this.holdsPurchases);
    this.#isOpen = true;
  }

  /** Stands for `open` in a bar at whose opening nothing was due. */
  enter(bar: TickBar): void {
    this.orders.lotsLeft = bar.lots;
    this.#isOpen = true;
  }

  /**
   * Trades new market orders after a bar is finished. The exits that they begin meet only its closing price.
   * @param close a bar of that one price, with the lots that may still be filled
   */
  close(close: TickBar, arrivals: readonly BarOrder[]): void {
    const { orders } = this;
    orders.sweep();
    const first = orders.all.length;
    for (const order of arrivals) orders.submit(order);
    orders.lotsLeft = close.lots;
    this.#meetFrom(first, close, this.holdsPurchases);
  }

  get isHolding(): boolean {
    return this.#held !== undefined;
  }

  /** The orders that `open` or `close` has left for `release`. */
  get held(): readonly BarOrder[] {
    return this.#held === undefined ? [] : this.orders.all.slice(this.#held.at);
  }

  release(): void {
    if (this.#held !== undefined) this.#meetFrom(this.#held.at, this.#held.bar, false);
    this.#held = undefined;
  }

  /** Lets the held orders trade up to this one. `release` must follow. */
  releaseThrough(order: BarOrder): void {
    const held = this.#held;
    const end = held === undefined ? 0 : this.orders.all.indexOf(order, held.at) + 1;
    if (held === undefined || end === 0) return;
    for (let at = held.at; at < end; at++) this.#meet(this.orders.all[at], held.bar);
    this.#held = { bar: held.bar, at: end };
  }

  #meet(order: BarOrder, bar: TickBar): void {
    const { orders } = this;
    if (bar.openNs >= order.expiresNs) orders.end(order, "expired", "none");
    else orders.meet(order, bar.open, bar.isAuction);
    if (orders.exits.unmet.size > 0) this.#meetExits(bar.open, bar.isAuction);
  }

  #meetFrom(first: number, bar: TickBar, holds: boolean): void {
    const { orders } = this;
    for (let at = first; at < orders.all.length; at++) {
      const order = orders.all[at];
      if (
        holds &&
        order.state === "new" &&
        !onlyReduces(order) &&
        signOf(order.request.side) * this.#account.lots >= 0
      ) {
        this.#held = { bar, at };
        return;
      }
      this.#meet(order, bar);
    }
  }

  /** Trades through the rest of the bar. */
  finish(bar: TickBar): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    const { orders } = this;
    const first = this.#isLed ? 0 : this.#firstDirection(bar);
    if (first !== 0) {
      this.#move(bar, first, extremeOf(bar, first));
      this.#move(bar, -first, extremeOf(bar, -first));
      this.#move(bar, first, bar.close);
    }
    if (this.#isAmbiguous) this.ambiguousBars++;
    this.#isLed = false;
    orders.sweep();
    if (orders.lotsLeft <= 0) this.holdBack();
    for (const order of orders.all) this.#trail(order, bar);
  }

  /**
   * The caller moves the price through this bar with `advance`, and then calls `finish`.
   * @returns 1 if the venue would take the high first, -1 for the low, 0 if nothing is in reach
   */
  takePath(bar: TickBar): number {
    this.#isOpen = true;
    this.#isLed = true;
    return this.#firstDirection(bar);
  }

  #firstDirection(bar: TickBar): number {
    const worst = this.#worstDirection(bar);
    return this.#rules.intrabar === "worst" ? worst : 0 - worst;
  }

  /** There is no volume for the market orders that are left. */
  holdBack(): void {
    for (const order of this.orders.all)
      if ((order.legs[0].triggerTicks ?? order.legs[0].limitTicks) === undefined) this.orders.holdBack(order);
  }

  /** @returns 1 if the high first is worse, -1 for the low, 0 if nothing is in reach */
  #worstDirection(bar: TickBar): number {
    let isAbove = this.#liquidates(1, bar.high);
    let isBelow = this.#liquidates(-1, bar.low);
    let hasStop = isAbove || isBelow;
    let entrySign = 0;
    let addsToTarget = false;
    let raisesStop = false;
    for (const order of this.orders.all) {
      if (order.state === "done") continue;
      for (const leg of order.legs) {
        if (isReached(leg, 1, bar.high)) isAbove = true;
        else if (isReached(leg, -1, bar.low)) isBelow = true;
        else continue;
        hasStop ||= leg.triggerTicks !== undefined;
        entrySign += signOf(leg.side);
        addsToTarget ||= this.orders.exits.addsToTarget(order, leg);
        raisesStop ||= this.orders.exits.raisesStopInto(order, bar);
      }
    }
    this.#isAmbiguous = (isAbove && isBelow && hasStop) || (raisesStop && !hasStop);
    if (!isAbove && !isBelow) return 0;
    // The good extreme first is worse where a target moves the stop into the bar, or an addition could be sold there.
    if ((addsToTarget || raisesStop) && !hasStop) return Math.sign(this.#account.lots);
    // A position meets its loss first, an entry comes just before its loss, and a breakout goes against the close.
    return -Math.sign(this.#account.lots) || Math.sign(entrySign) || (bar.close < bar.open ? 1 : -1);
  }

  /** Acts on everything on the way to a price, nearest first. */
  #move(bar: TickBar, direction: number, toTicks: Ticks): void {
    while (!Number.isNaN(this.advance(bar, direction, toTicks)));
    this.onPrice?.(toTicks);
  }

  /** Acts on the nearest thing on the way to a price, or only looks for it. @returns its price; NaN if there is none */
  advance(bar: TickBar, direction: number, toTicks: Ticks, mode: "act" | "look" = "act"): Ticks {
    const { orders } = this;
    let nearest = this.#liquidates(direction, toTicks) ? this.#account.liquidationTicks : NaN;
    let next: BarOrder | undefined;
    let nextLeg: Leg | undefined;
    for (const order of orders.all) {
      for (const leg of order.legs) {
        const canAct = order.state !== "done" && (orders.lotsLeft > 0 || leg.triggerTicks !== undefined);
        const ticks = leg.triggerTicks ?? leg.limitTicks ?? NaN;
        if (!isReached(leg, direction, toTicks) || direction * (ticks - nearest) >= 0) continue;
        if (!canAct) {
          orders.holdBack(order);
          continue;
        }
        nearest = ticks;
        next = order;
        nextLeg = leg;
      }
    }
    if (Number.isNaN(nearest) || mode === "look") return nearest;
    this.onPrice?.(nearest);
    if (next === undefined || nextLeg === undefined) orders.liquidate(Math.min(bar.high, Math.max(bar.low, nearest)));
    else this.#reach(bar, next, nextLeg, nearest);
    this.onPrice?.(nearest);
    return nearest;
  }

  #reach(bar: TickBar, order: BarOrder, leg: Leg, ticks: Ticks): void {
    // The stop of a breakout entry may have been passed before the entry, unless the bar closes beyond it.
    if (order.isIntrabar && order.request.legs !== undefined && leg.triggerTicks !== undefined)
      this.#isAmbiguous ||= !isReached(leg, signOf(leg.side), bar.close);
    this.orders.reach(order, leg, ticks);
    for (const exit of this.orders.exits.unmet) exit.isIntrabar ||= exit !== order && exit.sliceId === order.sliceId;
    this.#meetExits(ticks, false);
  }

  /** Exits that a fill has begun or moved may be due at once, and their own fills may move them again. */
  #meetExits(ticks: Ticks, isAuction: boolean): void {
    const { unmet } = this.orders.exits;
    for (const exit of unmet) {
      unmet.delete(exit);
      this.orders.meet(exit, ticks, isAuction);
    }
  }

  /** Trailing stops move at the close. One that was created inside the bar may not have seen its extreme. */
  #trail(order: BarOrder, bar: TickBar): void {
    for (const leg of order.legs)
      if (leg.triggerTicks !== undefined)
        this.orders.exits.trail(order, leg, order.isIntrabar ? bar.close : extremeOf(bar, -signOf(leg.side)));
    order.isIntrabar = false;
  }

  #liquidates(direction: number, toTicks: Ticks): boolean {
    const account = this.#account;
    return direction * account.lots < 0 && direction * (toTicks - account.liquidationTicks) >= 0;
  }
}

function extremeOf(bar: TickBar, direction: number): Ticks {
  return direction > 0 ? bar.high : bar.low;
}
