import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import { Side } from "../../model/side.ts";
import { isReached, signOf } from "../bars/bar-order.ts";
import type { BarOrder } from "../bars/bar-order.ts";
import type { BarOrders } from "../bars/bar-orders.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import type { LevelEvent } from "../books/book-tape.ts";
import type { LoggedTape } from "../books/logged-tape.ts";
import type { QueueModel } from "./queue-models.ts";
import type { TickLiquidity } from "./tick-liquidity.ts";

export interface TickVenueParts {
  readonly orders: BarOrders;
  readonly account: MarginAccount;
  readonly liquidity: TickLiquidity;
  /** Without a book the queue is unknown, so only a trade through an order's price fills it. */
  readonly tape: LoggedTape | undefined;
  /** With a book and no model, every order is first in its queue. */
  readonly queue: QueueModel | undefined;
  /** See `MarketModel`. */
  readonly queueFactor: number;
}

/** A resting leg's place in the queue. */
interface Place {
  readonly order: BarOrder;
  readonly leg: Leg;
  readonly limitTicks: Ticks;
  /** Recorded orders up to this one came first. */
  lastAheadId: number;
  aheadLots: Lots;
  /** Ahead of it too, and not in the recording. Only trades take them away. */
  unseenLots: Lots;
}

/** Fills orders event by event. Order types, account and fees are those of bars, so that results can be compared. */
export class TickVenue {
  readonly #parts: TickVenueParts;
  /** Within each side by price, then by time. */
  readonly #places: Place[] = [];
  readonly #queued = new Set<Leg>();
  /** Whether all orders are limits that wait in their queues, and none has changed since `match`. */
  #isSettled = false;
  /** Of the limits that wait. */
  #highestBidTicks: Ticks = 0;
  #lowestAskTicks: Ticks = Infinity;

  constructor(parts: TickVenueParts) {
    this.#parts = parts;
    parts.orders.liquidity = parts.liquidity;
  }

  expire(nowNs: Nanos): void {
    const { orders } = this.#parts;
    if (this.#isSettled) return;
    for (const order of orders.all) if (nowNs >= order.expiresNs) orders.end(order, "expired", "none");
  }

  onTrade(taker: Side | undefined, priceTicks: Ticks, lots: Lots): void {
    const { liquidity, account, orders } = this.#parts;
    if (priceTicks <= this.#highestBidTicks || priceTicks >= this.#lowestAskTicks) this.#trade(taker, priceTicks, lots);
    liquidity.onTrade(taker, priceTicks);
    const ticks = liquidity.shifted(priceTicks);
    if (account.lots !== 0 && account.lots * (ticks - account.liquidationTicks) <= 0) orders.liquidate(ticks);
  }

  #trade(taker: Side | undefined, priceTicks: Ticks, lots: Lots): void {
    let filled = 0;
    for (const place of this.#places) {
      const { side } = place.leg;
      const beyond = signOf(side) * (this.#levelOf(place) - priceTicks);
      if (beyond < 0 || (beyond === 0 && (taker === side || place.aheadLots === Infinity))) continue;
      const aheadLots = beyond > 0 ? 0 : place.aheadLots;
      place.aheadLots = Math.max(0, aheadLots - lots);
      const reachingLots = Math.round(lots - aheadLots) - filled;
      const unseenLots = beyond > 0 ? 0 : place.unseenLots;
      place.unseenLots = Math.max(0, unseenLots - Math.max(0, reachingLots));
      filled += this.#make(place, reachingLots - unseenLots);
    }
  }

  onLevel(event: LevelEvent): void {
    const { liquidity, queue, tape } = this.#parts;
    const { side, priceTicks, lots, canceledLots, orderId } = event;
    liquidity.onLevel(event);
    if (queue === undefined || tape === undefined) return;
    for (const place of this.#places) {
      if (place.leg.side !== side || this.#levelOf(place) !== priceTicks) continue;
      if (canceledLots > 0) {
        const ahead = Math.min(place.aheadLots, lots + canceledLots);
        const left = queue(ahead, lots + canceledLots - ahead, canceledLots, orderId <= place.lastAheadId);
        place.aheadLots = Math.max(0, Math.min(left, lots));
      } else if (event.isRevealed) {
        place.aheadLots = lots;
        place.lastAheadId = tape.newestOrderId;
      }
    }
  }

  /** Somebody else may have added or changed an order. */
  stir(): void {
    this.#isSettled = false;
  }

  /** After a gap, orders are last in their queues. */
  startAfresh(): void {
    for (const place of this.#places.splice(0)) this.#leave(place);
    this.#parts.liquidity.forgetTaken();
    this.stir();
  }

  /** Stands for `match` after a frame. Most frames reach no order. Own impact only moves the market away from one. */
  matchIfStirred(): void {
    const { liquidity } = this.#parts;
    const isClear =
      liquidity.touchTicks(Side.buy) > this.#highestBidTicks && liquidity.touchTicks(Side.sell) < this.#lowestAskTicks;
    if (!isClear || !this.#isSettled) this.match();
  }

  /** Lets every order act on the market as it is now. An order waits while there is no price for it. */
  match(): void {
    const { orders, liquidity } = this.#parts;
    if (orders.all.length === 0) return;
    this.#isSettled = true;
    for (const order of orders.all) {
      const hasArrived = order.state === "new" || order.change !== undefined;
      const ticks = order.state === "done" || !hasArrived ? 0 : liquidity.marketTicks(order.legs[0].side);
      if (ticks > 0) orders.receive(order, ticks);
      for (const leg of order.legs) if (isWorking(order, leg)) this.#work(order, leg);
    }
    const places = this.#places;
    let kept = 0;
    for (const place of places) {
      this.#cross(place);
      if (isWorking(place.order, place.leg)) places[kept++] = place;
      else this.#leave(place);
    }
    while (places.length > kept) places.pop();
    orders.sweep();
    this.#isSettled &&= kept === orders.all.length && orders.all.every(onlyWaits);
    this.#highestBidTicks = 0;
    this.#lowestAskTicks = Infinity;
    for (const { leg, limitTicks } of places)
      if (leg.side === Side.buy) this.#highestBidTicks = Math.max(this.#highestBidTicks, limitTicks);
      else this.#lowestAskTicks = Math.min(this.#lowestAskTicks, limitTicks);
    // Every event meets every order here.
    if (orders.exits.unmet.size > 0) orders.exits.unmet.clear();
  }

  #work(order: BarOrder, leg: Leg): void {
    const { orders, liquidity } = this.#parts;
    const sign = signOf(leg.side);
    const ticks = isLimit(leg) ? 0 : liquidity.marketTicks(leg.side);
    if (ticks > 0 && leg.triggerTicks !== undefined) {
      orders.exits.trail(order, leg, ticks);
      if (isReached(leg, sign, ticks)) orders.reach(order, leg, ticks);
    } else if (ticks > 0 && leg.limitTicks === undefined) orders.meet(order, ticks);
    if (leg.triggerTicks === undefined && leg.limitTicks !== undefined && !this.#queued.has(leg))
      this.#join(order, leg, leg.limitTicks);
  }

  #join(order: BarOrder, leg: Leg, limitTicks: Ticks): void {
    const { tape, queue, queueFactor } = this.#parts;
    const place = { order, leg, limitTicks, lastAheadId: tape?.newestOrderId ?? 0, aheadLots: Infinity, unseenLots: 0 };
    if (tape !== undefined)
      place.aheadLots = queue === undefined ? 0 : tape.book.levelLots(leg.side, this.#levelOf(place));
    if (queueFactor > 1) place.unseenLots = (queueFactor - 1) * Math.max(place.aheadLots, order.leavesLots);
    this.#queued.add(leg);
    this.#parts.liquidity.countPrice(limitTicks, 1);
    this.#places.splice(this.#places.findLastIndex((other) => rankOf(other) >= rankOf(place)) + 1, 0, place);
  }

  #leave({ leg, limitTicks }: Place): void {
    this.#queued.delete(leg);
    this.#parts.liquidity.countPrice(limitTicks, -1);
  }

  /** Recorded orders at or through a resting price would have traded with it. */
  #cross(place: Place): void {
    const { liquidity } = this.#parts;
    const { side } = place.leg;
    if (signOf(side) * (place.limitTicks - liquidity.touchTicks(side)) < 0) return;
    while (isWorking(place.order, place.leg)) {
      const ticks = liquidity.bestLeft(side);
      if (ticks === 0 || signOf(side) * (this.#levelOf(place) - ticks) < 0) return;
      liquidity.remove(side, ticks, this.#make(place, liquidity.lotsLeft(side, ticks)));
    }
  }

  /** @returns the lots filled */
  #make({ order, leg, limitTicks }: Place, lots: Lots): Lots {
    if (lots <= 0 || !isWorking(order, leg)) return 0;
    const { orders } = this.#parts;
    const before = order.filledLots;
    this.stir();
    orders.lotsLeft = lots;
    orders.reach(order, leg, limitTicks);
    return order.filledLots - before;
  }

  /** The recorded price that a leg waits for. Own impact only ever moves it away, or pushing the price would pay. */
  #levelOf({ leg, limitTicks }: Place): Ticks {
    const { shiftTicks } = this.#parts.liquidity;
    return signOf(leg.side) * shiftTicks > 0 ? Math.max(1, limitTicks - shiftTicks) : limitTicks;
  }
}

function isWorking(order: BarOrder, leg: Leg): boolean {
  return order.state === "working" && order.legs.includes(leg);
}

function isLimit({ triggerTicks, limitTicks }: Leg): boolean {
  return triggerTicks === undefined && limitTicks !== undefined;
}

function onlyWaits({ state, change, expiresNs, legs }: BarOrder): boolean {
  return state === "working" && change === undefined && expiresNs === Infinity && legs.length === 1 && isLimit(legs[0]);
}

function rankOf({ leg, limitTicks }: Place): number {
  return signOf(leg.side) * limitTicks;
}
