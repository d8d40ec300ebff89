import type { PoolSwap, V3Pool } from "./pool.ts";
import { liquidityFor, type Position, positionAmounts, type TickRange, type TokenAmounts } from "./position.ts";
import { SQRT_PRICE_MAX, SQRT_PRICE_MIN, sqrtPriceAtTick, TICK_MAX, tickAtSqrtPrice } from "./tick-math.ts";

/** A V3 position of one token, which turns into the other as the price crosses it. */
export interface RangePosition extends Position {
  /** What the position manager is offered, and what it takes. */
  readonly offered: TokenAmounts;
  readonly deposit: TokenAmounts;
  /** What it holds once the price has passed. */
  readonly crossed: TokenAmounts;
}

/**
 * The nearest range of one tick spacing that is nowhere worse than `limit`, a square root price. Token 0 is offered above
 * the pool's price, and token 1 below. @returns a reason if there is none
 */
export function rangeBeyond(
  { sqrtPriceX96, tickSpacing, knownTicks }: V3Pool,
  { zeroForOne, limit, slides }: { readonly zeroForOne: boolean; readonly limit: bigint; readonly slides: boolean },
): TickRange | "invalidPrice" | "postOnlyWouldTrade" {
  if (limit <= SQRT_PRICE_MIN || limit >= SQRT_PRICE_MAX) return "invalidPrice";
  const crosses = zeroForOne ? limit < sqrtPriceX96 : limit > sqrtPriceX96;
  if (crosses && !slides) return "postOnlyWouldTrade";
  const tick = tickAtSqrtPrice(crosses ? sqrtPriceX96 : limit);
  const tickLower = (Math.floor(tick / tickSpacing) + (zeroForOne ? 1 : -1)) * tickSpacing;
  const tickUpper = tickLower + tickSpacing;
  const isKnown = tickLower >= Math.max(-TICK_MAX, knownTicks[0]) && tickUpper <= Math.min(TICK_MAX, knownTicks[1]);
  return isKnown ? { tickLower, tickUpper } : "invalidPrice";
}

/** The position that has made this swap once it is crossed, up to rounding. */
export function rangePosition(ticks: TickRange, { zeroForOne, exact, amount }: PoolSwap): RangePosition {
  const [low, high] = [sqrtPriceAtTick(ticks.tickLower), sqrtPriceAtTick(ticks.tickUpper)];
  const [start, end] = zeroForOne ? [low, high] : [high, low];
  const wanted = liquidityFor(exact === "in" ? start : end, ticks, { amount0: amount, amount1: amount });
  const offered = positionAmounts(start, { ...ticks, liquidity: wanted }, "up");
  const position = { ...ticks, liquidity: liquidityFor(start, ticks, offered) };
  const [deposit, crossed] = [positionAmounts(start, position, "up"), positionAmounts(end, position, "down")];
  return { ...position, offered, deposit, crossed };
}

export function covers(amounts: TokenAmounts, least: TokenAmounts): boolean {
  return amounts.amount0 >= least.amount0 && amounts.amount1 >= least.amount1;
}
