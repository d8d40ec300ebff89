import { expect, test } from "vitest";
import type { V2Pool, V3Pool } from "./pool.ts";
import { Q96, sqrtPriceAtTick, sqrtPriceOf, TICK_MAX, tickAtSqrtPrice } from "./tick-math.ts";
import { swapInTwin } from "./twin.ts";

// The figures are those of Uniswap's own tests, in v2-core and v3-core.

const ONE = 10n ** 18n;
const PAIR = { address: "0x3", token0: "0x1", token1: "0x2" } as const;
const V2: V2Pool = { ...PAIR, version: 2, reserve0: 5n * ONE, reserve1: 10n * ONE };
const V3: V3Pool = {
  ...PAIR,
  version: 3,
  fee: 3000,
  tickSpacing: 60,
  sqrtPriceX96: Q96,
  tick: 0,
  liquidity: 2n * ONE,
  ticks: [],
  knownTicks: [-TICK_MAX, TICK_MAX],
};
const SELL = { zeroForOne: true, exact: "in", amount: ONE } as const;

test("the twins pay the published amounts", () => {
  expect(swapInTwin(V2, SELL)?.amountOut).toBe(1_662_497_915_624_478_906n);
  expect(swapInTwin(V3, SELL)).toMatchObject({ amountOut: 665_331_998_665_331_998n, pool: { tick: -8090 } });
});

test("a V3 swap stops at its price limit", () => {
  const swap = { ...SELL, zeroForOne: false, sqrtPriceLimitX96: sqrtPriceOf({ amount0: 100n, amount1: 101n }) };
  expect(swapInTwin({ ...V3, fee: 600 }, swap)).toMatchObject({
    amountIn: 9_975_124_224_178_055n + 5_988_667_735_148n,
    amountOut: 9_925_619_580_021_728n,
  });
});

test("there is no quote beyond V2's largest reserve or V3's known ticks", () => {
  expect(swapInTwin(V2, { ...SELL, amount: 1n << 112n })).toBeUndefined();
  expect(swapInTwin({ ...V3, knownTicks: [0, 15_359] }, SELL)).toBeUndefined();
});

test("ticks and prices convert exactly", () => {
  expect(sqrtPriceAtTick(50)).toBe(79_426_470_787_362_580_746_886_972_461n);
  expect(sqrtPriceAtTick(-TICK_MAX)).toBe(4_295_128_739n);
  for (let tick = TICK_MAX; tick > -TICK_MAX; tick -= 9973) {
    expect(tickAtSqrtPrice(sqrtPriceAtTick(tick))).toBe(tick);
    expect(tickAtSqrtPrice(sqrtPriceAtTick(tick) - 1n)).toBe(tick - 1);
  }
});
