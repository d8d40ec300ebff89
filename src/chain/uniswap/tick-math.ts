import { assert } from "../../core/assert.ts";
import { ln } from "../../core/portable-math.ts";

export const TICK_MAX = 887_272;
export const Q96 = 1n << 96n;
export const UINT256_MAX = (1n << 256n) - 1n;

/** By bit of a tick: 2^128 / sqrt(1.0001)^(2^bit), rounded to the nearest integer. */
const FACTORS: readonly bigint[] = factors();

export const SQRT_PRICE_MIN = sqrtPriceAtTick(-TICK_MAX);
export const SQRT_PRICE_MAX = sqrtPriceAtTick(TICK_MAX);

/** sqrt(1.0001^tick) * 2^96, rounded as the pool rounds it. */
export function sqrtPriceAtTick(tick: number): bigint {
  assert(Number.isInteger(tick) && Math.abs(tick) <= TICK_MAX, "a tick is an integer within 887272 of 0");
  let ratio = 1n << 128n;
  for (let bits = Math.abs(tick), bit = 0; bits !== 0; bits >>= 1, bit++)
    if ((bits & 1) === 1) ratio = (ratio * FACTORS[bit]) >> 128n;
  return ((tick > 0 ? UINT256_MAX / ratio : ratio) + 0xff_ff_ff_ffn) >> 32n;
}

/** The highest tick whose price is not above the given one. */
export function tickAtSqrtPrice(sqrtPriceX96: bigint): number {
  // The logarithm is only a first guess; the integer comparisons decide.
  const guess = Math.floor((2 * ln(Number(sqrtPriceX96) / Number(Q96))) / ln(1.0001));
  let tick = Math.max(-TICK_MAX, Math.min(TICK_MAX, guess));
  while (sqrtPriceAtTick(tick) > sqrtPriceX96) tick--;
  while (tick < TICK_MAX && sqrtPriceAtTick(tick + 1) <= sqrtPriceX96) tick++;
  return tick;
}

/** The square-root price at which the two amounts are worth the same. */
export function sqrtPriceOf({ amount0, amount1 }: { readonly amount0: bigint; readonly amount1: bigint }): bigint {
  return integerSqrt((amount1 << 192n) / amount0);
}

export function divideUp(numerator: bigint, denominator: bigint): bigint {
  return (numerator + denominator - 1n) / denominator;
}

/** Newton's method from above; rounds down. */
function integerSqrt(value: bigint): bigint {
  if (value === 0n) return 0n;
  let root = 1n << BigInt(2 * value.toString(16).length);
  for (let next = (root + value / root) >> 1n; next < root; next = (root + value / root) >> 1n) root = next;
  return root;
}

function factors(): bigint[] {
  const precise = [integerSqrt((10_000n << 512n) / 10_001n)];
  for (let bit = 1; bit < 20; bit++) precise.push((precise[bit - 1] * precise[bit - 1]) >> 256n);
  return precise.map((factor) => (factor + (1n << 127n)) >> 128n);
}
