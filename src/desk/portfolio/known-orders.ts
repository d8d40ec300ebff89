import { assert } from "../../core/assert.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { ExpectedOrder, KnownOrderState } from "../model/entries/portfolio-entry.ts";

/** Orders that fills may still come for. */
const KNOWN_ORDERS_MAX = 1_000_000;

/** An order's fills. */
export interface KnownOrder {
  /** The order, unless only its fills are known. */
  expected: ExpectedOrder | undefined;
  /** Undefined before the first: most orders never have one. */
  fillIds: Set<string> | undefined;
  filledLots: Lots;
  /** The time of its last fill, if the desk did not send it. */
  outsideNs?: Nanos;
}

/**
 * The orders of one venue for which fills may come, and which of their fills have been seen. A fill's id is kept as long
 * as its order is, so that no fill is counted twice however late it comes again: once the order is forgotten, its fills
 * are those of an unknown order.
 */
export class KnownOrders {
  readonly #orders = new Map<string, KnownOrder>();

  get capacity(): number {
    return KNOWN_ORDERS_MAX;
  }

  /** Whether a new order may be registered. The last twentieth is kept for exits, second attempts and strays. */
  get hasRoom(): boolean {
    return this.#orders.size < 0.95 * this.capacity;
  }

  get isNearlyFull(): boolean {
    return this.#orders.size >= 0.9 * this.capacity;
  }

  /** The agent of each registered order. */
  get owners(): readonly number[] {
    return [...this.#orders.values()].flatMap(({ expected }) => expected?.subAccount ?? []);
  }

  /** Registers an order. It may be registered again, as after a restart, and its fills may arrive first. */
  expect(expected: ExpectedOrder): void {
    const known = this.#orders.get(expected.clientOrderId);
    if (known === undefined) {
      assert(this.#orders.size < this.capacity, "orders are forgotten when they are done and reconciled");
      this.#orders.set(expected.clientOrderId, { expected, fillIds: undefined, filledLots: 0 });
      return;
    }
    known.expected ??= expected;
    assert(
      known.expected.market === expected.market &&
        known.expected.side === expected.side &&
        known.expected.qtyLots === expected.qtyLots &&
        known.expected.subAccount === expected.subAccount,
      "two orders have the same client order id",
    );
  }

  find(clientOrderId: string): KnownOrder | undefined {
    return this.#orders.get(clientOrderId);
  }

  /** A known order may be filled up to so many lots from now on, where that is more than before. */
  enlarge(clientOrderId: string, qtyLots: Lots): void {
    const known = this.of(clientOrderId);
    assert(known.expected !== undefined, "only a known order is replaced");
    if (qtyLots > known.expected.qtyLots) known.expected = { ...known.expected, qtyLots };
  }

  /** The order of a retained fill; an unregistered order is known only by its fills. */
  of(clientOrderId: string): KnownOrder {
    let known = this.#orders.get(clientOrderId);
    if (known === undefined) {
      assert(this.#orders.size < this.capacity, "orders are forgotten when they are done and reconciled");
      known = { expected: undefined, fillIds: undefined, filledLots: 0 };
      this.#orders.set(clientOrderId, known);
    }
    return known;
  }

  forget(clientOrderId: string): void {
    this.#orders.delete(clientOrderId);
  }

  hasOutsideBefore(timeNs: Nanos): boolean {
    return [...this.#orders.values()].some(({ outsideNs = Infinity }) => outsideNs < timeNs);
  }

  forgetOutsideBefore(timeNs: Nanos): void {
    for (const [id, { outsideNs = Infinity }] of this.#orders) if (outsideNs < timeNs) this.#orders.delete(id);
  }

  *states(): IterableIterator<KnownOrderState> {
    for (const [clientOrderId, { expected, fillIds, ...rest }] of this.#orders) {
      yield { clientOrderId, expected, fillIds: [...(fillIds ?? [])], ...rest };
    }
  }

  restore({ clientOrderId, expected, fillIds, ...rest }: KnownOrderState): void {
    this.#orders.set(clientOrderId, { expected, fillIds: new Set(fillIds), ...rest });
  }
}
