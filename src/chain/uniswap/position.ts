import type { V3Pool } from "./pool.ts";
import { Q96, sqrtPriceAtTick } from "./tick-math.ts";
import { amount0Between, amount1Between } from "./v3-twin.ts";

export interface TokenAmounts {
  readonly amount0: bigint;
  readonly amount1: bigint;
}

export interface TickRange {
  readonly tickLower: number;
  readonly tickUpper: number;
}

export interface Position extends TickRange {
  readonly liquidity: bigint;
}

/** The tokens in a V3 position at a price, without fees. Deposits round up and withdrawals down. */
export function positionAmounts(sqrtPriceX96: bigint, position: Position, rounding: "up" | "down"): TokenAmounts {
  const [low, high] = [sqrtPriceAtTick(position.tickLower), sqrtPriceAtTick(position.tickUpper)];
  const raised = sqrtPriceX96 < low ? low : sqrtPriceX96;
  const price = raised > high ? high : raised;
  return {
    amount0: amount0Between(price, high, position.liquidity, rounding),
    amount1: amount1Between(low, price, position.liquidity, rounding),
  };
}

/** The liquidity that the position manager mints for up to these amounts. */
export function liquidityFor(sqrtPriceX96: bigint, range: TickRange, { amount0, amount1 }: TokenAmounts): bigint {
  const [low, high] = [sqrtPriceAtTick(range.tickLower), sqrtPriceAtTick(range.tickUpper)];
  const above = (price: bigint): bigint => (amount0 * ((price * high) / Q96)) / (high - price);
  const below = (price: bigint): bigint => (amount1 * Q96) / (price - low);
  if (sqrtPriceX96 <= low) return above(low);
  if (sqrtPriceX96 >= high) return below(high);
  return above(sqrtPriceX96) < below(sqrtPriceX96) ? above(sqrtPriceX96) : below(sqrtPriceX96);
}

/** A twin with further positions. Its `ticks` must be all of the pool's. */
export function withPositions(pool: V3Pool, positions: readonly Position[]): V3Pool {
  const nets = new Map(pool.ticks.map(({ tick, liquidityNet }) => [tick, liquidityNet]));
  for (const { tickLower, tickUpper, liquidity } of positions) {
    nets.set(tickLower, (nets.get(tickLower) ?? 0n) + liquidity);
    nets.set(tickUpper, (nets.get(tickUpper) ?? 0n) - liquidity);
  }
  const ticks = Array.from(nets, ([tick, liquidityNet]) => ({ tick, liquidityNet })).sort((a, b) => a.tick - b.tick);
  const liquidity = ticks.reduce((sum, { tick, liquidityNet }) => (tick <= pool.tick ? sum + liquidityNet : sum), 0n);
  return { ...pool, ticks, liquidity };
}
