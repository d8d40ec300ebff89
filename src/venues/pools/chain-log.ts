import type { MinedBlock } from "../../chain/block-plan.ts";
import type { Pool } from "../../chain/uniswap/pool.ts";
import { Side } from "../../model/side.ts";
import type { Swap } from "./mempool.ts";
import type { PoolCurve, PoolQuote } from "./pool-curve.ts";
import type { LiquidityChange } from "./range-orders.ts";

/** A transaction in a block. */
export interface Included {
  readonly swap: Swap;
  readonly curve: PoolCurve;
  /** The curve's pools. */
  readonly before: readonly Pool[];
  /** Undefined unless it is a swap that succeeds. */
  readonly result: PoolQuote | undefined;
  readonly change?: LiquidityChange;
}

type Traded = Included & { readonly result: PoolQuote };

/** A swap between another account's swap on the same side and its reversal, all in one instrument and block. */
export interface Sandwiched {
  readonly block: number;
  readonly victim: Swap;
  /** An account. */
  readonly searcher: number;
  /** Compared with the same block without the searcher's first swap. */
  readonly lostTickLots: number;
}

/** What has happened on a run's chain. */
export class ChainLog {
  blocks = 0;
  stateRoot: string | undefined;
  swaps = 0;
  /** Of range orders. */
  deposits = 0;
  withdrawals = 0;
  reverted = 0;
  canceled = 0;
  /** Never mined: past the deadline, or beyond the pool's liquidity. */
  dropped = 0;
  gas = 0;
  priorityFeesMwei = 0n;
  readonly sandwiched: Sandwiched[] = [];

  add({ number, stateRoot, receipts }: MinedBlock, included: readonly Included[]): void {
    this.blocks = number;
    this.stateRoot = stateRoot;
    for (const [place, { swap, result, change }] of included.entries()) {
      if (result !== undefined) this.swaps++;
      else if (change?.moved !== undefined) this[change.planned.offered === undefined ? "withdrawals" : "deposits"]++;
      else if (swap.isCanceled) this.canceled++;
      else this.reverted++;
      this.gas += receipts[place].gas;
      this.priorityFeesMwei += BigInt(receipts[place].gas) * BigInt(swap.priorityFeeMwei);
    }
    const traded = included.filter((each): each is Traded => each.result !== undefined);
    for (const trades of Map.groupBy(traded, ({ curve }) => curve).values()) this.#findSandwiches(trades);
  }

  #findSandwiches(trades: readonly Traded[]): void {
    const lastOf = new Map<number, number>();
    for (const [place, { swap }] of trades.entries()) {
      const last = lastOf.get(swap.owner);
      lastOf.set(swap.owner, place);
      if (last === undefined) continue;
      const front = trades[last];
      // Two unrelated swaps of one account rarely match in size.
      if (front.swap.side === swap.side || Math.abs(front.swap.qtyLots - swap.qtyLots) > swap.qtyLots / 10) continue;
      lastOf.delete(swap.owner);
      this.#addVictims(front, trades.slice(last + 1, place));
    }
  }

  #addVictims({ swap: front, curve, before }: Traded, between: readonly Traded[]): void {
    let pools = before;
    for (const { swap: victim, result } of between) {
      const undisturbed = curve.quote(pools, victim);
      if (undisturbed === undefined) continue;
      pools = undisturbed.pools;
      const lostTickLots = (victim.side === Side.buy ? 1 : -1) * (result.tickLots - undisturbed.tickLots);
      if (lostTickLots > 0) this.sandwiched.push({ block: this.blocks, victim, searcher: front.owner, lostTickLots });
    }
  }
}
