/** An agent and its own number of one of its orders. */
export interface AgentOrder {
  readonly agent: number;
  readonly orderId: number;
}

/** Agents count their orders in int32, so both numbers make one safe integer. */
const ORDERS = 0x1_0000_0000;

/** Maps the desk's open orders to agents' orders, and back. */
export class AgentOrders<Kind extends AgentOrder = AgentOrder> {
  readonly #orders = new Map<number, number>();
  readonly #agentOrders = new Map<number, Kind>();

  add(order: number, agentOrder: Kind): void {
    this.#orders.set(keyOf(agentOrder.agent, agentOrder.orderId), order);
    this.#agentOrders.set(order, agentOrder);
  }

  /** Reports an order under the id of another, which `orderOf` goes on finding. */
  alias(order: number, agentOrder: Kind): void {
    this.#agentOrders.set(order, agentOrder);
  }

  orderOf(agent: number, orderId: number): number | undefined {
    return this.#orders.get(keyOf(agent, orderId));
  }

  agentOrderOf(order: number): Kind | undefined {
    return this.#agentOrders.get(order);
  }

  delete(order: number): void {
    const agentOrder = this.#agentOrders.get(order);
    this.#agentOrders.delete(order);
    if (agentOrder !== undefined) this.#orders.delete(keyOf(agentOrder.agent, agentOrder.orderId));
  }

  /** Orders of an agent, oldest first. */
  of(agent: number): readonly number[] {
    const orders: number[] = [];
    for (const [order, agentOrder] of this.#agentOrders) if (agentOrder.agent === agent) orders.push(order);
    return orders;
  }
}

function keyOf(agent: number, orderId: number): number {
  return agent * ORDERS + orderId;
}
