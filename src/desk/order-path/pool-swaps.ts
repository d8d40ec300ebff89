import { assert } from "../../core/assert.ts";
import { type Lots, NS_PER_SECOND, type Nanos, type Ticks } from "../../core/units.ts";
import type { Orders } from "../execution/orders.ts";
import type { Intent } from "../model/intent.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { reachAt } from "../model/right-of-way.ts";
import { type SwapTerms, hasMissed } from "../model/swap-terms.ts";
import type { FillQuarantine } from "../portfolio/quarantine.ts";
import { exitTicks, touchTicks } from "../risk/exit-price.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { type Swap, largestSwap, limitWithin, tighterOf } from "../risk/swap-price.ts";

/** What an exit may slip at its first attempt. Each miss adds as much again, up to the venue's bound. */
const FIRST_SLIPPAGE_MILLIONTHS = 10_000;
/** A miss that is so many blocks old says nothing about the market any more. */
const MISS_BLOCKS = 10;
/** A refusal costs nothing, but its cause rarely changes within a block. */
const REFUSED_NS: Nanos = 2 * NS_PER_SECOND;
/** After a miss, the other agents' exits wait this long for its repeat. */
const TURN_NS: Nanos = 2 * NS_PER_SECOND;

export interface WantedSwap extends Pick<Intent, "agent" | "market" | "side" | "qtyLots"> {
  /** The worst average price that its agent has named. */
  readonly limitTicks?: Ticks | undefined;
}

export interface PricedSwap {
  readonly qtyLots: Lots;
  readonly limitTicks: Ticks;
}

/** One agent's attempts in one market since it last traded there. */
interface Attempts {
  readonly misses: number;
  readonly endedNs: Nanos;
  /** Whether the last one was refused for anything but its price. */
  readonly wasRefused: boolean;
  /** Its limit, if it was refused for its price. */
  readonly refusedTicks: Ticks | undefined;
}

export interface PoolSwapsHost {
  readonly desk: RiskDesk;
  readonly orders: Orders;
  readonly quarantine: FillQuarantine;
  readonly nowNs: () => Nanos;
}

/** Sizes, prices and paces the swaps that the desk itself sends to pools: exits, and the orders that have waited for a price. */
export class PoolSwaps {
  readonly #host: PoolSwapsHost;
  /** By market and agent. */
  readonly #attempts: readonly Map<number, Attempts>[];

  constructor(host: PoolSwapsHost) {
    this.#host = host;
    this.#attempts = host.desk.listing.markets.map(() => new Map());
  }

  /** The next swap for an order. @returns undefined if the pool's price for its size is beyond its limit or the collar */
  priced(wanted: WantedSwap): PricedSwap | undefined {
    const { side, limitTicks } = wanted;
    const collarTicks = exitTicks(this.#host.desk, wanted);
    if (collarTicks === undefined) return undefined;
    const swap = this.#nextPart(wanted, collarTicks);
    if (swap === undefined || reachAt(side, swap.averageTicks) > reachAt(side, limitTicks)) return undefined;
    const slippedTicks = limitWithin(side, swap.averageTicks, this.#slippageOf(wanted));
    const boundTicks = tighterOf(side, collarTicks, slippedTicks);
    return { qtyLots: swap.lots, limitTicks: tighterOf(side, boundTicks, limitTicks ?? boundTicks) };
  }

  /** Whether a swap must wait for a moment, which is no failure. */
  mustWait({ agent, market }: Pick<Intent, "agent" | "market">, swap: PricedSwap | undefined): boolean {
    const { orders, nowNs } = this.#host;
    const own = this.#attempts[market].get(agent);
    if (own?.wasRefused === true && nowNs() < own.endedNs + REFUSED_NS) return true;
    const { blockNs, mayReorganise } = this.#termsOf(market);
    // The same swap would meet the same pending ones until the next block.
    if (swap !== undefined && own?.refusedTicks === swap.limitTicks && nowNs() < own.endedNs + blockNs) return true;
    if (!mayReorganise) return false;

    // A failed exit can be repeated safely only while no other swap has changed its allowance. So exits go one at a time.
    if (orders.working.some(({ plan }) => plan.market === market && plan.cancelsOwn === true)) return true;
    const hasTurn = ({ endedNs, wasRefused }: Attempts): boolean => !wasRefused && nowNs() < endedNs + TURN_NS;
    return [...this.#attempts[market]].some(([other, attempts]) => other !== agent && hasTurn(attempts));
  }

  /** Whether an exit may have sold already, by a swap that came back after the desk had forgotten its order. */
  isInDoubt(market: number): boolean {
    const { quarantine } = this.#host;
    return quarantine.count > 0 && quarantine.list().some(({ fill }) => fill.market === market && fill.isRevived);
  }

  onFinal(order: OrderRecord): void {
    const { agent, market, cancelsOwn, part } = order.plan;
    if (cancelsOwn !== true && part === undefined) return;
    if (order.filledLots > 0) return void this.#attempts[market].delete(agent);
    const misses = this.#recentMisses(order.plan) + Number(hasMissed(order));
    const isRejected = order.status === "rejected";
    this.#attempts[market].set(agent, {
      misses,
      endedNs: this.#host.nowNs(),
      wasRefused: isRejected && !hasMissed(order),
      refusedTicks: isRejected && hasMissed(order) ? order.plan.limitTicks : undefined,
    });
  }

  /** A swap's own impact may use half of the way from the best price to the collar. The other half is left for slippage. */
  #nextPart(wanted: WantedSwap, collarTicks: Ticks): Swap | undefined {
    const { desk } = this.#host;
    const { market, side, qtyLots } = wanted;
    const bestTicks = touchTicks(desk, wanted);
    if (reachAt(side, bestTicks) > reachAt(side, collarTicks)) return undefined;
    const worstTicks = bestTicks + Math.trunc((collarTicks - bestTicks) / 2);
    return largestSwap(desk.references[market], { side, lots: qtyLots, worstTicks });
  }

  #slippageOf(wanted: WantedSwap): number {
    const widenedMillionths = FIRST_SLIPPAGE_MILLIONTHS * (1 + this.#recentMisses(wanted));
    return Math.min(widenedMillionths, this.#termsOf(wanted.market).exitSlippageMillionths);
  }

  #recentMisses({ agent, market }: Pick<Intent, "agent" | "market">): number {
    const attempts = this.#attempts[market].get(agent);
    if (attempts === undefined) return 0;
    const ageNs = this.#host.nowNs() - attempts.endedNs;
    return ageNs < MISS_BLOCKS * this.#termsOf(market).blockNs ? attempts.misses : 0;
  }

  #termsOf(market: number): SwapTerms {
    const { swaps } = this.#host.desk.listing.markets[market];
    assert(swaps !== undefined, "only a pool's orders are swaps");
    return swaps;
  }
}
