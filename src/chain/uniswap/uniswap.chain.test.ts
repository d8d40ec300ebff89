import type { Address } from "viem";
import { erc20Abi, maxUint256 } from "viem";
import { afterAll, describe, expect, test } from "vitest";
import { deployMarket } from "../local/deploy-market.ts";
import { testTokenCall } from "../local/deploy-uniswap.ts";
import { LocalChain } from "../local/local-chain.ts";
import {
  addV2LiquidityCall,
  addV3LiquidityCall,
  positionsOf,
  removeV2LiquidityCall,
  removeV3LiquidityCall,
} from "./liquidity.ts";
import { positionAmounts } from "./position.ts";
import type { Route, V2Pool, V3Pool } from "./pool.ts";
import { findPools, readPool } from "./read-pool.ts";
import { quoteOnChain, swapCall, swapsOf } from "./swaps.ts";
import { quoteInTwins, tradeInTwins } from "./twin.ts";

const chain = await LocalChain.start();
afterAll(chain.stop);
const { client } = chain;
const recipient = chain.deployer.address;
const { uniswap, shareRouter, tokens, pools } = await deployMarket(chain, [recipient]);
const [wbtc, weth, usdc] = [tokens.WBTC.address, tokens.WETH.address, tokens.USDC.address];
const delivery = { recipient, deadline: 1n << 40n };
for (const token of [wbtc, weth, usdc, pools[0].address])
  for (const spender of [uniswap.v2Router, uniswap.v3Router, uniswap.v3Positions, shareRouter])
    await chain.execute(testTokenCall(token, "approve", [spender, maxUint256]));

function balance(address: Address): Promise<bigint> {
  return client.readContract({ address, abi: erc20Abi, functionName: "balanceOf", args: [recipient] });
}

describe.for<Route>([
  { version: 2, tokens: [wbtc, weth, usdc] },
  { version: 3, tokens: [wbtc, weth, usdc], fees: [3000, 500] },
])("two hops in V$version", (route) => {
  test.for(["in", "out"] as const)(
    "an exact amount %s pays its quote, and reverts one unit beyond it or late",
    async (exact) => {
      const swap = { route, exact, amount: 123_456_789n, ...delivery };
      const quote = await quoteOnChain(client, uniswap, swap);
      const twins = await Promise.all((await findPools(client, uniswap, route)).map((key) => readPool(client, key)));
      expect(quoteInTwins(twins, wbtc, swap)).toEqual(quote);
      const [limit, beyond] = exact === "in" ? [quote.amountOut, 1n] : [quote.amountIn, -1n];
      await expect(chain.execute(swapCall(uniswap, { ...swap, limit: limit + beyond }))).rejects.toThrow(
        /PUT_AMOUNT|Too little|Too much/,
      );
      await expect(chain.execute(swapCall(uniswap, { ...swap, limit, deadline: 1n }))).rejects.toThrow(
        /EXPIRED|too old/,
      );
      const before = [await balance(wbtc), await balance(usdc)];
      const { logs } = await chain.execute(swapCall(uniswap, { ...swap, limit }));
      expect({ amountIn: before[0] - (await balance(wbtc)), amountOut: (await balance(usdc)) - before[1] }).toEqual(
        quote,
      );
      expect(swapsOf(logs).map(({ amountOut }) => amountOut)).toContain(quote.amountOut);
    },
  );

  test("a swap without a limit or a deadline is refused", () => {
    const swap = { route, exact: "in", amount: 1n, limit: 1n, ...delivery } as const;
    expect(() => swapCall(uniswap, { ...swap, limit: 0n })).toThrow("the limit of a swap");
    expect(() => swapCall(uniswap, { ...swap, deadline: maxUint256 })).toThrow("the deadline of a swap");
  });

  test("a missing pool is named", async () => {
    await expect(findPools(client, uniswap, { ...route, tokens: [wbtc, usdc] })).rejects.toThrow(`no pool of ${wbtc}`);
  });
});

test("V2 liquidity that is added and removed leaves only rounding in the pool", async () => {
  const pool = (await readPool(client, pools[0])) as V2Pool;
  const [amount0, amount1] = [pool.reserve0 / 100n, pool.reserve1 / 100n];
  const terms = {
    ...pool,
    ...delivery,
    amount0Min: amount0 - amount0 / 10_000n,
    amount1Min: amount1 - amount1 / 10_000n,
  };
  const before = await balance(pool.address);
  await chain.execute(addV2LiquidityCall(uniswap, { ...terms, amount0, amount1 }));
  await chain.execute(removeV2LiquidityCall(uniswap, { ...terms, shares: (await balance(pool.address)) - before }));
  const after = (await readPool(client, pool)) as V2Pool;
  expect(Number(after.reserve0) / Number(pool.reserve0)).toBeCloseTo(1, 9);
});

test("a V3 position costs and returns the computed amounts", async () => {
  const pool = (await readPool(client, pools[2])) as V3Pool;
  const middle = Math.round(pool.tick / 10) * 10;
  const range = { tickLower: middle - 200, tickUpper: middle + 100 };
  const wanted = positionAmounts(pool.sqrtPriceX96, { ...range, liquidity: pool.liquidity }, "up");
  const added = addV3LiquidityCall(uniswap, {
    ...pool,
    ...range,
    ...wanted,
    ...delivery,
    amount0Min: 1n,
    amount1Min: 1n,
  });
  const [position] = positionsOf((await chain.execute(added)).logs);
  expect(position).toMatchObject(positionAmounts(pool.sqrtPriceX96, { ...range, ...position }, "up"));
  const { amount0, amount1 } = positionAmounts(pool.sqrtPriceX96, { ...range, ...position }, "down");
  const before = await balance(pool.token0);
  await chain.execute(
    removeV3LiquidityCall(uniswap, { ...position, ...delivery, amount0Min: amount0, amount1Min: amount1 }),
  );
  expect(await balance(pool.token0)).toBe(before + amount0);
  expect(await readPool(client, pool)).toEqual(pool);
});

test.each([weth, usdc])(
  "the twin trades a V2 pool's shares for %s as the contract does, to the last unit",
  async (token) => {
    const path = [pools[0].address, token];
    let state = await readPool(client, pools[0], { shareRouter });
    for (let step = 0n; step < 40n; step++) {
      const trade = {
        exact: step % 3n === 0n ? "in" : "out",
        amount: 10n ** 6n + (7n ** (step + 20n) % 10n ** (step % 16n)),
      } as const;
      const { amountIn, amountOut, pools: after } = tradeInTwins([state], path, trade)!;
      const [limit, gain, order] =
        trade.exact === "in" ? [amountOut, amountOut, path] : [amountIn, -amountIn, path.toReversed()];
      const before = await balance(token);
      await chain.execute(
        swapCall(
          { ...uniswap, v2Router: shareRouter },
          { ...trade, ...delivery, limit, route: { version: 2, tokens: order } },
        ),
      );
      state = await readPool(client, pools[0], { shareRouter });
      expect([state, (await balance(token)) - before]).toEqual([after[0], gain]);
    }
  },
);
