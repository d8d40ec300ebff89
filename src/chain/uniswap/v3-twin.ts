import type { PoolSwap, Swapped, V3Pool } from "./pool.ts";
import {
  divideUp,
  Q96,
  SQRT_PRICE_MAX,
  SQRT_PRICE_MIN,
  sqrtPriceAtTick,
  TICK_MAX,
  tickAtSqrtPrice,
  UINT256_MAX,
} from "./tick-math.ts";

const MILLION = 1_000_000n;

type Rounding = "up" | "down";

/** A swap in a V3 pool. It is partial if it reaches its price limit or the end of the liquidity. */
export function swapV3(pool: V3Pool, swap: PoolSwap): Swapped<V3Pool> | undefined {
  const { zeroForOne, exact } = swap;
  const limit = swap.sqrtPriceLimitX96 ?? (zeroForOne ? SQRT_PRICE_MIN + 1n : SQRT_PRICE_MAX - 1n);
  let { sqrtPriceX96: price, tick, liquidity } = pool;
  if (zeroForOne ? limit >= price || limit <= SQRT_PRICE_MIN : limit <= price || limit >= SQRT_PRICE_MAX)
    return undefined;
  let [remaining, amountIn, amountOut] = [swap.amount, 0n, 0n];
  while (remaining > 0n && price !== limit) {
    const next = nextStop(pool, tick, swap);
    if (next.tick < pool.knownTicks[0] || next.tick > pool.knownTicks[1]) return undefined;
    const nextPrice = sqrtPriceAtTick(next.tick);
    const target = (zeroForOne ? nextPrice < limit : nextPrice > limit) ? limit : nextPrice;
    const step = swapStep({ price, target, liquidity, remaining, exact, fee: BigInt(pool.fee) });
    amountIn += step.amountIn;
    amountOut += step.amountOut;
    remaining -= exact === "in" ? step.amountIn : step.amountOut;
    if (step.price === nextPrice) {
      liquidity += zeroForOne ? -next.liquidityNet : next.liquidityNet;
      tick = zeroForOne ? next.tick - 1 : next.tick;
    } else if (step.price !== price) tick = tickAtSqrtPrice(step.price);
    price = step.price;
  }
  return amountIn === 0n ? undefined : { amountIn, amountOut, pool: { ...pool, sqrtPriceX96: price, tick, liquidity } };
}

/** A step ends at the next initialised tick or at the edge of a word of 256 spacings, and each step rounds. */
function nextStop({ ticks, tickSpacing }: V3Pool, tick: number, { zeroForOne }: PoolSwap): V3Pool["ticks"][number] {
  let [above, end] = [0, ticks.length];
  while (above < end) {
    const middle = (above + end) >> 1;
    if (ticks[middle].tick <= tick) above = middle + 1;
    else end = middle;
  }
  const compressed = Math.floor(tick / tickSpacing);
  const edge = (zeroForOne ? compressed & ~255 : (compressed + 1) | 255) * tickSpacing;
  if (zeroForOne && above > 0 && ticks[above - 1].tick >= edge) return ticks[above - 1];
  if (!zeroForOne && above < ticks.length && ticks[above].tick <= edge) return ticks[above];
  return { tick: Math.max(-TICK_MAX, Math.min(TICK_MAX, edge)), liquidityNet: 0n };
}

interface Step {
  readonly price: bigint;
  readonly target: bigint;
  readonly liquidity: bigint;
  readonly remaining: bigint;
  readonly exact: "in" | "out";
  readonly fee: bigint;
}

/** Moves the price towards the target at constant liquidity. `amountIn` includes the fee. */
function swapStep(step: Step): { price: bigint; amountIn: bigint; amountOut: bigint } {
  const { price, target, liquidity, remaining, exact, fee } = step;
  const [paid, received] = price >= target ? [amount0Between, amount1Between] : [amount1Between, amount0Between];
  const amount = exact === "in" ? (remaining * (MILLION - fee)) / MILLION : remaining;
  const needed = exact === "in" ? paid(price, target, liquidity, "up") : received(price, target, liquidity, "down");
  const next = amount >= needed ? target : priceAfter(step, amount);
  const net = paid(price, next, liquidity, "up");
  const out = received(price, next, liquidity, "down");
  return {
    price: next,
    amountIn: exact === "in" && next !== target ? remaining : net + divideUp(net * fee, MILLION - fee),
    amountOut: exact === "out" && out > remaining ? remaining : out,
  };
}

function priceAfter({ price, target, liquidity, exact }: Step, amount: bigint): bigint {
  const scaled = liquidity << 96n;
  const falls = price >= target;
  if (exact === "out")
    return falls ? price - divideUp(amount << 96n, liquidity) : divideUp(scaled * price, scaled - amount * price);
  if (!falls) return price + (amount << 96n) / liquidity;
  const denominator = scaled + amount * price;
  // The contract switches to a coarser formula where this sum would overflow.
  return denominator <= UINT256_MAX ? divideUp(scaled * price, denominator) : divideUp(scaled, scaled / price + amount);
}

/** The amount of token 0 that liquidity holds between two square-root prices, given in either order. */
export function amount0Between(a: bigint, b: bigint, liquidity: bigint, rounding: Rounding): bigint {
  const numerator = (liquidity << 96n) * (a < b ? b - a : a - b);
  return rounding === "up" ? divideUp(numerator, a * b) : numerator / (a * b);
}

/** The same for token 1. */
export function amount1Between(a: bigint, b: bigint, liquidity: bigint, rounding: Rounding): bigint {
  const numerator = liquidity * (a < b ? b - a : a - b);
  return (rounding === "up" ? numerator + Q96 - 1n : numerator) >> 96n;
}
