import type { RangePosition } from "../../chain/uniswap/range-order.ts";
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { PoolQuote } from "./pool-curve.ts";

/** An order at a chain's venue. */
export interface Swap {
  readonly instrument: number;
  readonly owner: number;
  readonly orderId: number;
  readonly flags: number;
  readonly side: Side;
  readonly qtyLots: Lots;
  readonly limitTicks: Ticks;
  readonly priorityFeeMwei: number;
  deadlineNs: Nanos;
  /** Reserved for gas, in the quote asset. */
  gasUnits: Units;
  /** An empty transaction has replaced it. */
  isCanceled: boolean;
  readonly range?: OrderRange;
}

/** A post-only order. It passes the mempool twice: as a deposit, and as a withdrawal. */
export type RangeOrder = Swap & { readonly range: OrderRange };

export interface OrderRange extends RangePosition {
  readonly expiryNs: Nanos;
  /** Whether a withdrawal is in the mempool. */
  isWithdrawing: boolean;
  /** Why it is to be withdrawn, crossed or not. */
  end: number | "expired" | undefined;
}

export function isRangeOrder(order: Swap): order is RangeOrder {
  return order.range !== undefined;
}

/** Whether the router lets the swap through at this quote. */
export function isWithinLimit({ side, qtyLots, limitTicks }: Swap, { tickLots }: PoolQuote): boolean {
  return side === Side.buy ? tickLots <= qtyLots * limitTicks : tickLots >= qtyLots * limitTicks;
}

/** Pending swaps in the order of the next blocks: highest priority fee first, but each sender's in the order of its nonces. */
export class Mempool {
  #swaps: Swap[] = [];

  get swaps(): readonly Swap[] {
    return this.#swaps;
  }

  /** How many swaps would be ahead of a new one. */
  placeOf({ owner, priorityFeeMwei }: Pick<Swap, "owner" | "priorityFeeMwei">): number {
    const swaps = this.#swaps;
    let place = swaps.findLastIndex((swap) => swap.owner === owner) + 1;
    while (place < swaps.length && swaps[place].priorityFeeMwei >= priorityFeeMwei) place++;
    return place;
  }

  add(swap: Swap): void {
    this.#swaps.splice(this.placeOf(swap), 0, swap);
  }

  takeFirst(count: number): Swap[] {
    return this.#swaps.splice(0, count);
  }

  takeExpired(blockNs: Nanos): Swap[] {
    const expired = this.#swaps.filter(({ deadlineNs }) => deadlineNs < blockNs);
    this.#swaps = this.#swaps.filter(({ deadlineNs }) => deadlineNs >= blockNs);
    return expired;
  }
}
