import type { Address } from "viem";

import type { Pool } from "../uniswap/pool.ts";
import { quoteInTwins } from "../uniswap/twin.ts";

/** A pair's pool on one chain. Each token must have the same decimals on both chains. */
export interface ChainMarket {
  readonly pool: Pool;
  readonly base: Address;
  readonly quote: Address;
}

export interface ArbitrageLimits {
  /** The most to spend, in the quote token's smallest unit. */
  readonly budget: bigint;
  /** Gas on both chains, in the same unit. */
  readonly fixedCost: bigint;
  /** What the other party of an atomic swap keeps. It is paid twice: for the base token, and for the proceeds. */
  readonly swapFeeBps: bigint;
}

export interface ArbitragePlan {
  /** Index of the market to buy in. */
  readonly buyIn: number;
  /** Quote tokens paid there, and base tokens received. */
  readonly spent: bigint;
  readonly bought: bigint;
  /** Base tokens sold on the other chain, and quote tokens received. */
  readonly sold: bigint;
  readonly proceeds: bigint;
  /** The proceeds, once they are back on the first chain. */
  readonly returned: bigint;
  readonly profit: bigint;
}

/** The most profitable round trip between two chains, or undefined if none covers its costs. */
export function planArbitrage(
  markets: readonly [ChainMarket, ChainMarket],
  { budget, fixedCost, swapFeeBps }: ArbitrageLimits,
): ArbitragePlan | undefined {
  const lessFee = (amount: bigint): bigint => (amount * (10_000n - swapFeeBps)) / 10_000n;
  const plans = markets.map((cheap, buyIn) =>
    maximise(budget, (spent) => {
      const dear = markets[1 - buyIn];
      const bought = amountOut(cheap.pool, cheap.quote, spent);
      const sold = lessFee(bought);
      const proceeds = amountOut(dear.pool, dear.base, sold);
      const returned = lessFee(proceeds);
      return { buyIn, spent, bought, sold, proceeds, returned, profit: returned - spent - fixedCost };
    }),
  );
  return plans.find(({ profit }) => profit > 0n);
}

function amountOut(pool: Pool, tokenIn: Address, amount: bigint): bigint {
  return quoteInTwins([pool], tokenIn, { exact: "in", amount })?.amountOut ?? 0n;
}

/** Ternary search: but for rounding, profit is concave in the amount spent. */
function maximise(budget: bigint, planFor: (spent: bigint) => ArbitragePlan): ArbitragePlan {
  let [low, high] = [0n, budget];
  while (high - low > 2n) {
    const third = (high - low) / 3n;
    if (planFor(low + third).profit < planFor(high - third).profit) low += third;
    else high -= third;
  }
  return planFor(high);
}
