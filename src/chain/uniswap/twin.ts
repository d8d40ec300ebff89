import { assert } from "../../core/assert.ts";
import type { Address, ExactAmount, Pool, PoolSwap, SwapAmounts, Swapped, V2Pool } from "./pool.ts";
import { swapV3 } from "./v3-twin.ts";

const RESERVE_MAX = (1n << 112n) - 1n;

/**
 * Computes a swap as the pool's contract does, to the last unit, without changing `pool`.
 * @returns undefined if the swap would revert, or would leave the ticks that were read
 */
export function swapInTwin(pool: Pool, swap: PoolSwap): Swapped | undefined {
  if (swap.amount <= 0n) return undefined;
  return pool.version === 2 ? swapV2(pool, swap) : swapV3(pool, swap);
}

/** The same over several hops, each in a different pool. @returns undefined unless every hop is filled in full */
export function quoteInTwins(
  pools: readonly Pool[],
  tokenIn: Address,
  { exact, amount }: ExactAmount,
): SwapAmounts | undefined {
  let token = BigInt(tokenIn);
  const hops = pools.map((pool) => {
    const zeroForOne = token === BigInt(pool.token0);
    assert(zeroForOne || token === BigInt(pool.token1), "each hop starts with the token that the last one ended with");
    token = BigInt(zeroForOne ? pool.token1 : pool.token0);
    return { pool, zeroForOne };
  });
  let carried = amount;
  for (const { pool, zeroForOne } of exact === "in" ? hops : hops.toReversed()) {
    const swapped = swapInTwin(pool, { zeroForOne, exact, amount: carried });
    if (swapped === undefined || (exact === "in" ? swapped.amountIn : swapped.amountOut) !== carried) return undefined;
    carried = exact === "in" ? swapped.amountOut : swapped.amountIn;
  }
  return exact === "in" ? { amountIn: amount, amountOut: carried } : { amountIn: carried, amountOut: amount };
}

function swapV2(pool: V2Pool, { zeroForOne, exact, amount }: PoolSwap): Swapped<V2Pool> | undefined {
  const [reserveIn, reserveOut] = zeroForOne ? [pool.reserve0, pool.reserve1] : [pool.reserve1, pool.reserve0];
  const amountOut = exact === "out" ? amount : (amount * 997n * reserveOut) / (reserveIn * 1000n + amount * 997n);
  if (amountOut === 0n || amountOut >= reserveOut) return undefined;
  const amountIn = exact === "in" ? amount : (reserveIn * amount * 1000n) / ((reserveOut - amount) * 997n) + 1n;
  if (reserveIn + amountIn > RESERVE_MAX) return undefined;
  const reserve0 = pool.reserve0 + (zeroForOne ? amountIn : -amountOut);
  const reserve1 = pool.reserve1 + (zeroForOne ? -amountOut : amountIn);
  return { amountIn, amountOut, pool: { ...pool, reserve0, reserve1 } };
}
