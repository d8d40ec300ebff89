import type { AccountListener, Connector } from "./connector.ts";
import { ConnectorError } from "./connector.ts";

/** A fill may be listed this long after it happened. Later ones are left to reconciliation. */
const OVERLAP_MS = 30_000;
const IDLE_MS = 2_000;

/**
 * Makes one instrument's events from REST answers. A user's broker has no stream. ccxt's parsers of private streams often
 * differ from those for REST in ids, signs and quantities, so there a stream only says when to look.
 */
export class AccountPoll {
  readonly #connector: Connector;
  readonly #symbol: string;
  readonly #listener: AccountListener;
  /** Orders whose end has not been reported. */
  readonly #working = new Set<string>();
  #reported = new Set<string>();
  #sinceMs: number;
  #dueMs = 0;

  constructor(connector: Connector, symbol: string, listener: AccountListener) {
    this.#connector = connector;
    this.#symbol = symbol;
    this.#listener = listener;
    this.#sinceMs = connector.nowMs();
  }

  /** The exchange's ids of the orders that may still be open. */
  get working(): string[] {
    return [...this.#working];
  }

  /** Makes the next step look, and follows the order if one is given. */
  wake(orderId?: string): void {
    if (orderId !== undefined) this.#working.add(orderId);
    this.#dueMs = 0;
  }

  async step(): Promise<void> {
    if (performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + IDLE_MS;
    try {
      await this.#look();
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "limited") throw error;
    }
  }

  async #look(): Promise<void> {
    const [connector, symbol] = [this.#connector, this.#symbol];
    const [startMs, gone] = [connector.nowMs(), new Set(this.#working)];
    const orders = [...(await connector.openOrders(symbol))];
    for (const { orderId } of orders) gone.delete(orderId);
    for (const orderId of gone) {
      // The desk asks for an order of which it hears nothing, so one that cannot be read need not end the session.
      const order = await connector.order({ symbol, orderId }).catch((error: unknown) => {
        if (!(error instanceof ConnectorError) || error.outcome !== "refused") throw error;
      });
      if (order === undefined) this.#working.delete(orderId);
      else orders.push(order);
    }
    const fills = await connector.fills(symbol, { sinceMs: this.#sinceMs });
    this.#sinceMs = Math.max(this.#sinceMs, startMs - OVERLAP_MS);
    const before = this.#reported;
    this.#reported = new Set();
    const isNew = (key: string): boolean => {
      this.#reported.add(key);
      return !before.has(key);
    };
    const clientIds = new Map(orders.map((order) => [order.orderId, order.clientOrderId]));
    for (const fill of fills)
      if (isNew(`${fill.orderId} ${fill.fillId}`))
        this.#listener.onFill({ ...fill, clientOrderId: clientIds.get(fill.orderId) ?? fill.clientOrderId });
    for (const order of orders) {
      if (order.status === "open") this.#working.add(order.orderId);
      else this.#working.delete(order.orderId);
      if (isNew(`${order.orderId} ${order.status}`)) this.#listener.onOrder(order);
    }
  }
}
