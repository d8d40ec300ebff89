import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { Side } from "../../model/side.ts";
import { isReached, signOf } from "../bars/bar-order.ts";
import type { BarOrder } from "../bars/bar-order.ts";
import type { BarOrders } from "../bars/bar-orders.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import type { LevelEvent, Tape } from "./book-tape.ts";
import type { QueueModel } from "./queue-models.ts";
import type { TickLiquidity } from "./tick-liquidity.ts";

export interface TickVenueParts {
  readonly orders: BarOrders;
  readonly account: MarginAccount;
  readonly liquidity: TickLiquidity;
  /** Without a book the queue is unknown, so only a trade through an order's price fills it. */
  readonly tape: Tape | undefined;
  /** With a book and no model, every order is first in its queue. */
  readonly queue: QueueModel | undefined;
}

/** A resting leg's place in the queue. */
interface Place {
  readonly order: BarOrder;
  readonly leg: Leg;
  readonly limitTicks: Ticks;
  /** Recorded orders up to this one came first. */
  lastAheadId: number;
  aheadLots: Lots;
}

/** Fills orders event by event. Order types, account and fees are those of bars, so that results can be compared. */
export class TickVenue {
  readonly #parts: TickVenueParts;
  /** Within each side by price, then by time. */
  readonly #places: Place[] = [];
  readonly #queued = new WeakSet<Leg>();

  constructor(parts: TickVenueParts) {
    this.#parts = parts;
    parts.orders.liquidity = parts.liquidity;
  }

  expire(nowNs: Nanos): void {
    const { orders } = this.#parts;
    for (const order of orders.all) if (nowNs >= order.expiresNs) orders.end(order, "expired", "none");
  }

  onTrade(taker: Side | undefined, priceTicks: Ticks, lots: Lots): void {
    const { liquidity, account, orders } = this.#parts;
    let filled = 0;
    for (const place of this.#places) {
      const { side } = place.leg;
      const beyond = signOf(side) * (this.#levelOf(place) - priceTicks);
      if (beyond < 0 || (beyond === 0 && (taker === side || place.aheadLots === Infinity))) continue;
      const aheadLots = beyond > 0 ? 0 : place.aheadLots;
      place.aheadLots = Math.max(0, aheadLots - lots);
      filled += this.#make(place, Math.round(lots - aheadLots) - filled);
    }
    liquidity.onTrade(taker, priceTicks);
    const ticks = liquidity.shifted(priceTicks);
    if (account.lots !== 0 && account.lots * (ticks - account.liquidationTicks) <= 0) orders.liquidate(ticks);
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

  /** Lets every order act on the market as it is now. An order waits while there is no price for it. */
  match(): void {
    const { orders, liquidity } = this.#parts;
    if (orders.all.length === 0) return;
    for (const order of orders.all) {
      const ticks = order.state === "done" ? 0 : liquidity.marketTicks(order.legs[0].side);
      if (ticks > 0) orders.receive(order, ticks);
      for (const leg of order.legs) if (isWorking(order, leg)) this.#work(order, leg);
    }
    const places = this.#places;
    let kept = 0;
    for (const place of places) {
      this.#cross(place);
      if (isWorking(place.order, place.leg)) places[kept++] = place;
    }
    while (places.length > kept) places.pop();
    orders.sweep();
    // Every event meets every order here.
    if (orders.exits.unmet.size > 0) orders.exits.unmet.clear();
  }

  #work(order: BarOrder, leg: Leg): void {
    const { orders, liquidity } = this.#parts;
    const sign = signOf(leg.side);
    const ticks = liquidity.marketTicks(leg.side);
    if (ticks > 0 && leg.triggerTicks !== undefined) {
      orders.exits.trail(order, leg, ticks);
      if (isReached(leg, sign, ticks)) orders.reach(order, leg, ticks);
    } else if (ticks > 0 && leg.limitTicks === undefined) orders.meet(order, ticks);
    if (leg.triggerTicks === undefined && leg.limitTicks !== undefined && !this.#queued.has(leg))
      this.#join(order, leg, leg.limitTicks);
  }

  #join(order: BarOrder, leg: Leg, limitTicks: Ticks): void {
    const { tape, queue } = this.#parts;
    const place = { order, leg, limitTicks, lastAheadId: tape?.newestOrderId ?? 0, aheadLots: Infinity };
    if (tape !== undefined)
      place.aheadLots = queue === undefined ? 0 : tape.book.levelLots(leg.side, this.#levelOf(place));
    this.#queued.add(leg);
    this.#places.splice(this.#places.findLastIndex((other) => rankOf(other) >= rankOf(place)) + 1, 0, place);
  }

  /** Recorded orders at or through a resting price would have traded with it. */
  #cross(place: Place): void {
    const { liquidity } = this.#parts;
    const { side } = place.leg;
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

function rankOf({ leg, limitTicks }: Place): number {
  return signOf(leg.side) * limitTicks;
}
