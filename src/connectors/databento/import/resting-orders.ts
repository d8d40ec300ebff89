import { UserError } from "../../../core/errors.ts";
import { Side } from "../../../model/side.ts";

/** ES has about 14,000. */
const ORDERS_MAX = 5_000_000;

export interface RestingOrder {
  readonly id: number;
  readonly side: Side;
  readonly ticks: number;
  lots: number;
}

/** An exchange's visible orders. Nothing is matched here, so they may cross. */
export class RestingOrders {
  /** In the order of their priority. */
  readonly byId = new Map<number, RestingOrder>();
  /** Orders by rank, which is the price of a bid and the negated price of an offer. */
  readonly #counts = new Map<number, number>();
  /** By side: no order has a higher rank. */
  readonly #bounds = [-Infinity, -Infinity];

  add(order: RestingOrder): void {
    if (this.byId.size === ORDERS_MAX)
      throw new UserError(`expected a book of at most ${ORDERS_MAX} orders, found more`);
    const rank = rankOf(order.side, order.ticks);
    this.byId.set(order.id, order);
    this.#counts.set(rank, (this.#counts.get(rank) ?? 0) + 1);
    this.#bounds[order.side] = Math.max(this.#bounds[order.side], rank);
  }

  reduce(order: RestingOrder, lots: number): void {
    order.lots -= lots;
    if (order.lots > 0) return;
    const rank = rankOf(order.side, order.ticks);
    const left = (this.#counts.get(rank) ?? 0) - 1;
    this.byId.delete(order.id);
    if (left > 0) this.#counts.set(rank, left);
    else this.#counts.delete(rank);
  }

  clear(): void {
    this.byId.clear();
    this.#counts.clear();
    this.#bounds.fill(-Infinity);
  }

  get isCrossed(): boolean {
    return this.#bounds[Side.buy] + this.#bounds[Side.sell] >= 0 && this.#best(Side.buy) + this.#best(Side.sell) >= 0;
  }

  /** It is nearly always a few ticks below the bound. */
  #best(side: Side): number {
    const counts = this.#counts;
    let best = this.#bounds[side];
    for (let steps = counts.size; steps > 0 && best !== 0 && !counts.has(best); steps--) best--;
    if (!counts.has(best)) {
      best = -Infinity;
      for (const rank of counts.keys()) if (rank > best && rank > 0 === (side === Side.buy)) best = rank;
    }
    this.#bounds[side] = best;
    return best;
  }
}

function rankOf(side: Side, ticks: number): number {
  return side === Side.buy ? ticks : -ticks;
}
