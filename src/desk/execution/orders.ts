import { assert } from "../../core/assert.ts";
import { clientOrderIdOf } from "./client-order-id.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import { newOrder } from "../model/order-record.ts";

/** The desk's orders: those that are not done by number, and all that are not forgotten by their ids. */
export class Orders {
  readonly #desk: string;
  readonly #working = new Map<number, OrderRecord>();
  /** Ids of earlier attempts included. */
  readonly #byId = new Map<string, OrderRecord>();
  /** The working reduce-only orders and exits. */
  readonly closers = new Set<OrderRecord>();

  /** The protective stops that may rest at a venue. They reserve nothing, and no kill cancels them. */
  readonly stops = new Set<OrderRecord>();

  /** @param desk its name in client order ids */
  constructor(desk: string) {
    this.#desk = desk;
  }

  /** Orders that are not done, but for `stops`, oldest first. */
  get working(): readonly OrderRecord[] {
    return this.stops.size === 0 ? this.unfinished : this.unfinished.filter(({ plan }) => plan.stop === undefined);
  }

  get unfinished(): readonly OrderRecord[] {
    return [...this.#working.values()];
  }

  /** An order that is not done. */
  find(number: number): OrderRecord | undefined {
    return this.#working.get(number);
  }

  /** A position's stops. A carried one is among them once it locks coins, which is from its entry's first fill on. */
  stopsOf(agent: number, market: number): readonly OrderRecord[] {
    return [...this.stops].filter((stop) => {
      if (stop.plan.agent !== agent || stop.plan.market !== market) return false;
      const entry = this.carrierOf(stop);
      return entry === undefined || entry.hasTraded || entry.filledLots > 0;
    });
  }

  /** The entry that carries a stop, unless it is done. */
  carrierOf({ plan }: OrderRecord): OrderRecord | undefined {
    return plan.carriedBy === undefined ? undefined : this.find(plan.carriedBy);
  }

  /** The stop that an entry carries, unless it is done. */
  carriedBy({ plan }: OrderRecord): OrderRecord | undefined {
    if (plan.exits === undefined) return undefined;
    return [...this.stops].find((stop) => stop.plan.carriedBy === plan.number);
  }

  /** The order that bears an id, done ones included until they are forgotten. */
  of(clientOrderId: string): OrderRecord | undefined {
    return this.#byId.get(clientOrderId);
  }

  /** Makes an order known, with the ids of that many attempts after the first. */
  open(plan: OrderPlan, attempts = 0): OrderRecord {
    assert(!this.#working.has(plan.number), "each number is one order's");
    const order = newOrder(plan);
    this.#working.set(plan.number, order);
    if (plan.stop !== undefined) this.stops.add(order);
    else if (plan.reduceOnly || plan.cancelsOwn === true) this.closers.add(order);
    for (let attempt = 0; attempt <= attempts; attempt++) this.name(order, attempt);
    return order;
  }

  /** Gives an order its id for an attempt. */
  name(order: OrderRecord, attempt: number): void {
    order.attempt = attempt;
    order.earlierLots = order.filledLots;
    order.clientOrderId = clientOrderIdOf(this.#desk, order.plan.number, attempt);
    this.#byId.set(order.clientOrderId, order);
  }

  /** The order is done. Fills of it may come nevertheless, so its ids stay. */
  close(order: OrderRecord): void {
    this.#working.delete(order.plan.number);
    this.closers.delete(order);
    this.stops.delete(order);
  }

  /** @returns the ids that the order had */
  forget(order: OrderRecord): readonly string[] {
    assert(!this.#working.has(order.plan.number), "only what is done is forgotten");
    const ids = this.idsOf(order);
    for (const id of ids) this.#byId.delete(id);
    return ids;
  }

  /** Those of all its attempts. */
  idsOf(order: OrderRecord): readonly string[] {
    const ids: string[] = [];
    for (let attempt = 0; attempt <= order.attempt; attempt++)
      ids.push(clientOrderIdOf(this.#desk, order.plan.number, attempt));
    return ids;
  }
}
