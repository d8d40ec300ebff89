import type { Address, Hex } from "viem";
import { decodeFunctionResult, encodeFunctionData, maxUint256, parseAbi, slice } from "viem";
import { afterAll, expect, test } from "vitest";
import { RandomStream } from "../../core/random.ts";
import { extent } from "../../testing/extent.ts";
import { TEST_TOKEN } from "../compiled/test-token.ts";
import { createPool, deployUniswap, testTokenCall, uniswapArtifact } from "../local/deploy-uniswap.ts";
import { LocalChain } from "../local/local-chain.ts";
import { V2_ABI, V3_ABI } from "./abi.ts";
import { addV3LiquidityCall } from "./liquidity.ts";
import { positionAmounts } from "./position.ts";
import type { Pool, PoolSwap, V3Pool } from "./pool.ts";
import { routeThrough } from "./pool.ts";
import { readPool } from "./read-pool.ts";
import { swapCall } from "./swaps.ts";
import { swapInTwin } from "./twin.ts";

// Each case is a real swap through a router, on the state that the previous ones left. The twin carries its own state
// along, and both the amount and the pool's price are compared after every swap.

const { rounds, batches } = extent({ suite: { rounds: 2, batches: 10 }, soak: { rounds: 40, batches: 25 } });
const BATCH_SWAPS = 20;
/** V2, and each tier of V3. */
const FEES = [undefined, 100, 500, 3000, 10_000];
const MULTICALL = parseAbi([
  "function multicall((address to, uint256 gas, bytes data)[]) view returns (uint256, (bool success, uint256 gas, bytes data)[])",
]);
const PLENTY = 1n << 200n;
const deadline = 1n << 40n;

const chain = await LocalChain.start({ flags: ["--prune-history"] });
afterAll(chain.stop);
const uniswap = await deployUniswap(chain);
/** The trader: a contract that makes many calls in one. */
const trader = await chain.deploy(uniswapArtifact("v3-periphery", "lens/UniswapInterfaceMulticall"));

test(
  `the twins equal the contracts in ${rounds * FEES.length * batches * BATCH_SWAPS} random swaps`,
  { timeout: 3_600_000 },
  async ({ annotate }) => {
    const seen = { swaps: 0, reverts: 0, crossings: 0 };
    for (let round = 0; round < rounds; round++) {
      const random = RandomStream.named(round, "twins", "cases");
      const tokens = [await newToken(), await newToken()] as const;
      for (const fee of FEES) {
        const start = await randomPool(random, tokens, fee);
        for (let batch = 0; batch < batches; batch++) await compareBatch(random, start, seen);
      }
    }
    await annotate(JSON.stringify(seen));
    expect(seen.crossings).toBeGreaterThan(seen.swaps / 10);
    expect(seen.reverts).toBeGreaterThan(0);
    expect(seen.reverts).toBeLessThan(seen.swaps / 5);
  },
);

async function compareBatch(
  random: RandomStream,
  start: Pool,
  seen: Record<"swaps" | "reverts" | "crossings", number>,
): Promise<void> {
  let pool = start;
  const look = { abi: [...V2_ABI, ...V3_ABI], functionName: start.version === 2 ? "getReserves" : "slot0" } as const;
  const lookCall = { to: start.address, data: encodeFunctionData(look) };
  const swaps = Array.from({ length: BATCH_SWAPS }, () => randomSwap(random, start));
  const calls = swaps.flatMap((swap) => [
    swapCall(uniswap, {
      ...swap,
      route: routeThrough(start, swap),
      limit: swap.exact === "in" ? 1n : PLENTY,
      recipient: trader,
      deadline,
    }),
    lookCall,
  ]);
  const [, results] = await chain.client.readContract({ address: trader, ...multicall(calls) });
  for (const [index, swap] of swaps.entries()) {
    const { success, data } = results[2 * index];
    const twin = swapInTwin(pool, swap);
    const where = `${swap.exact} ${swap.amount} in ${start.address}`;
    seen.swaps++;
    expect(success, where).toBe(twin !== undefined && twin.amountOut > 0n);
    if (twin === undefined || !success) {
      seen.reverts++;
      continue;
    }
    if (pool.version === 3 && pool.liquidity !== (twin.pool as V3Pool).liquidity) seen.crossings++;
    pool = twin.pool;
    // V2 returns the input and the output; V3 only the side that was open.
    const word = pool.version === 2 && swap.exact === "out" ? slice(data, -64, -32) : slice(data, -32);
    expect(BigInt(word), where).toBe(swap.exact === "in" ? twin.amountOut : twin.amountIn);
    const state = decodeFunctionResult({ ...look, data: results[2 * index + 1].data }).slice(0, 2);
    expect(state, where).toEqual(pool.version === 2 ? [pool.reserve0, pool.reserve1] : [pool.sqrtPriceX96, pool.tick]);
  }
}

/** Half of the swaps move the price by up to a few percent; the others are of any size down to one unit. */
function randomSwap(random: RandomStream, pool: Pool): PoolSwap {
  const [zeroForOne, exact] = [random.chance(0.5), random.chance(0.5) ? "in" : "out"] as const;
  const reserves =
    pool.version === 2
      ? [pool.reserve0, pool.reserve1]
      : [(pool.liquidity << 96n) / pool.sqrtPriceX96, (pool.liquidity * pool.sqrtPriceX96) >> 96n];
  const bits = reserves[zeroForOne === (exact === "in") ? 0 : 1].toString(2).length - (pool.version === 2 ? 0 : 6);
  return { zeroForOne, exact, amount: randomAmount(random, random.integer(random.chance(0.5) ? bits - 2 : 1, bits)) };
}

/** A V3 pool gets a position over the full range, and a dozen narrow ones near its price. */
async function randomPool(
  random: RandomStream,
  tokens: readonly [Address, Address],
  fee: number | undefined,
): Promise<Pool> {
  const amounts = [
    randomAmount(random, random.integer(30, 100)),
    randomAmount(random, random.integer(30, 100)),
  ] as const;
  const pool = await readPool(chain.client, await createPool(chain, uniswap, { tokens, amounts, fee }));
  if (pool.version === 2) return pool;
  const recipient = chain.deployer.address;
  for (const token of tokens) await chain.send(testTokenCall(token, "approve", [uniswap.v3Positions, maxUint256]));
  const { tick, tickSpacing, liquidity } = pool;
  for (let position = 0; position < 12; position++) {
    const tickLower = Math.floor((tick + random.integer(-900, 600)) / tickSpacing) * tickSpacing;
    const range = { tickLower, tickUpper: tickLower + Math.ceil(random.integer(1, 600) / tickSpacing) * tickSpacing };
    const wanted = positionAmounts(
      pool.sqrtPriceX96,
      { ...range, liquidity: liquidity / BigInt(random.integer(2, 9)) },
      "up",
    );
    const least = { amount0Min: wanted.amount0 / 2n, amount1Min: wanted.amount1 / 2n };
    await chain.execute(addV3LiquidityCall(uniswap, { ...pool, ...range, ...wanted, ...least, recipient, deadline }));
  }
  return readPool(chain.client, pool, { tickRadius: 10_000 });
}

function randomAmount(random: RandomStream, bits: number): bigint {
  let amount = 1n;
  for (let bit = 1; bit < bits; bit++) amount = 2n * amount + BigInt(random.int32() & 1);
  return amount;
}

async function newToken(): Promise<Address> {
  const token = await chain.deploy(TEST_TOKEN, ["T", "T", 18]);
  for (const holder of [trader, chain.deployer.address])
    await chain.send(testTokenCall(token, "mint", [holder, PLENTY]));
  const approvals = [uniswap.v2Router, uniswap.v3Router].map((router) =>
    testTokenCall(token, "approve", [router, maxUint256]),
  );
  await chain.execute({ to: trader, data: encodeFunctionData(multicall(approvals)) });
  return token;
}

function multicall(calls: readonly { to: Address; data: Hex }[]) {
  return {
    abi: MULTICALL,
    functionName: "multicall",
    args: [calls.map((call) => ({ ...call, gas: 5_000_000n }))],
  } as const;
}
