import type { ExchangeOrder } from "../../connectors/connector.ts";

const PAUSE_MS_MAX = 30_000;

interface Pending {
  readonly order: ExchangeOrder;
  readonly pauseMs: number;
  readonly dueMs: number;
  seenMs: number;
}

/**
 * Orders that stay open after their cancel, as they may all night. A desk and a kill ask after such an order several times
 * a second, which a broker would not put up with.
 */
export class PendingCancels {
  readonly #pollMs: number;
  /** By the broker's id. */
  readonly #all = new Map<string, Pending>();
  /** By symbol: the last list of open orders. */
  readonly #lists = new Map<string, { readonly orders: readonly ExchangeOrder[]; readonly seenMs: number }>();

  constructor(pollMs: number) {
    this.#pollMs = pollMs;
  }

  /** The broker has taken a cancel, and the order is still open. The next cancel waits twice as long as this one has. */
  add(order: ExchangeOrder): void {
    const earlierMs = this.#all.get(order.orderId)?.pauseMs;
    const pauseMs = earlierMs === undefined ? this.#pollMs : Math.min(2 * earlierMs, PAUSE_MS_MAX);
    const nowMs = performance.now();
    this.#all.set(order.orderId, { order, pauseMs, dueMs: nowMs + pauseMs, seenMs: nowMs });
  }

  isWaiting(orderId: string): boolean {
    return performance.now() < (this.#all.get(orderId)?.dueMs ?? -Infinity);
  }

  onOrder(order: ExchangeOrder): void {
    const pending = this.#all.get(order.orderId);
    if (pending === undefined) return;
    if (order.status === "open" && order.filledQty === pending.order.filledQty) pending.seenMs = performance.now();
    else this.#all.delete(order.orderId);
  }

  onList(symbol: string, orders: readonly ExchangeOrder[]): void {
    const listed = new Set(orders.map(({ orderId }) => orderId));
    for (const [orderId, { order }] of this.#all)
      if (order.symbol === symbol && !listed.has(orderId)) this.#all.delete(orderId);
    for (const order of orders) this.onOrder(order);
    this.#lists.set(symbol, { orders, seenMs: performance.now() });
  }

  /** Such an order, if it was seen less than a poll ago. */
  recentOrder(clientOrderId: string): ExchangeOrder | undefined {
    const pending = [...this.#all.values()].find(({ order }) => order.clientOrderId === clientOrderId);
    return pending !== undefined && this.#isRecent(pending) ? pending.order : undefined;
  }

  /** The same for a list. It has an order that is to go, so nobody takes it for the end of a cancel. */
  recentList(symbol: string): readonly ExchangeOrder[] | undefined {
    const list = this.#lists.get(symbol);
    const hasPending = list?.orders.some(({ orderId }) => this.#all.has(orderId)) === true;
    return hasPending && this.#isRecent(list) ? list.orders : undefined;
  }

  #isRecent({ seenMs }: { readonly seenMs: number }): boolean {
    return performance.now() - seenMs < this.#pollMs;
  }
}
