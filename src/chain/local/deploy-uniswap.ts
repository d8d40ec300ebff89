import { readFileSync } from "node:fs";
import type { Abi, Address } from "viem";
import { encodeFunctionData, keccak256, zeroAddress } from "viem";
import { UserError } from "../../core/errors.ts";
import type { Call } from "../call.ts";
import { TEST_TOKEN } from "../compiled/test-token.ts";
import type { UniswapContracts } from "../uniswap/abi.ts";
import { V3_ABI } from "../uniswap/abi.ts";
import { addV2LiquidityCall, addV3LiquidityCall } from "../uniswap/liquidity.ts";
import { isToken0, TICK_SPACINGS } from "../uniswap/pool.ts";
import type { PoolKey } from "../uniswap/read-pool.ts";
import { findPools } from "../uniswap/read-pool.ts";
import { sqrtPriceOf, TICK_MAX, tickAtSqrtPrice } from "../uniswap/tick-math.ts";
import { artifactSpecifier, contractPackageFile, type UniswapPackage } from "./contract-packages.ts";
import type { Artifact, LocalChain } from "./local-chain.ts";

/** Deploys Uniswap V2 and V3 from their published bytecode, with all four fee tiers. */
export async function deployUniswap(chain: LocalChain): Promise<UniswapContracts> {
  const v2RouterCode = uniswapArtifact("v2-periphery", "UniswapV2Router02");
  const v3RouterCode = uniswapArtifact("v3-periphery", "SwapRouter");
  checkPoolCode(v2RouterCode, uniswapArtifact("v2-core", "UniswapV2Pair"));
  checkPoolCode(v3RouterCode, uniswapArtifact("v3-core", "UniswapV3Pool"));
  const weth = await chain.deploy(uniswapArtifact("v2-periphery", "WETH9"));
  const v2Factory = await chain.deploy(uniswapArtifact("v2-core", "UniswapV2Factory"), [zeroAddress]);
  const v3Factory = await chain.deploy(uniswapArtifact("v3-core", "UniswapV3Factory"));
  await chain.execute({
    to: v3Factory,
    data: encodeFunctionData({ abi: V3_ABI, functionName: "enableFeeAmount", args: [100, 1] }),
  });
  return {
    v2Factory,
    v2Router: await chain.deploy(v2RouterCode, [v2Factory, weth]),
    v3Factory,
    v3Router: await chain.deploy(v3RouterCode, [v3Factory, weth]),
    v3Quoter: await chain.deploy(uniswapArtifact("v3-periphery", "lens/QuoterV2"), [v3Factory, weth]),
    v3Positions: await chain.deploy(uniswapArtifact("v3-periphery", "NonfungiblePositionManager"), [
      v3Factory,
      weth,
      zeroAddress,
    ]),
  };
}

export interface NewPool {
  /** Test tokens, which anyone can mint. */
  readonly tokens: readonly [Address, Address];
  /** The most that is deposited of each. Their ratio is the price. */
  readonly amounts: readonly [bigint, bigint];
  /** Makes it a V3 pool with this fee, in millionths. */
  readonly fee?: number | undefined;
  /** V3: how many ticks the liquidity reaches on each side of the price; the full range by default. */
  readonly tickRadius?: number | undefined;
}

/** Creates a pool and fills it with newly minted tokens. */
export async function createPool(chain: LocalChain, contracts: UniswapContracts, pool: NewPool): Promise<PoolKey> {
  const { tokens, amounts, fee, tickRadius = 2 * TICK_MAX } = pool;
  const recipient = chain.deployer.address;
  const spender = fee === undefined ? contracts.v2Router : contracts.v3Positions;
  for (const [index, token] of tokens.entries()) {
    await chain.send(testTokenCall(token, "mint", [recipient, amounts[index]]));
    await chain.send(testTokenCall(token, "approve", [spender, amounts[index]]));
  }
  const first = isToken0(...tokens) ? 0 : 1;
  const terms = {
    token0: tokens[first],
    token1: tokens[1 - first],
    amount0: amounts[first],
    amount1: amounts[1 - first],
    amount0Min: 1n,
    amount1Min: 1n,
    recipient,
    deadline: (await chain.client.getBlock()).timestamp + 86_400n,
  };
  if (fee === undefined) await chain.execute(addV2LiquidityCall(contracts, terms));
  else {
    const price = sqrtPriceOf(terms);
    const args = [terms.token0, terms.token1, fee, price] as const;
    await chain.send({
      to: spender,
      data: encodeFunctionData({ abi: V3_ABI, functionName: "createAndInitializePoolIfNecessary", args }),
    });
    const [tick, spacing] = [tickAtSqrtPrice(price), TICK_SPACINGS[fee]];
    const edge = TICK_MAX - (TICK_MAX % spacing);
    const tickLower = Math.max(-edge, Math.floor((tick - tickRadius) / spacing) * spacing);
    const tickUpper = Math.min(edge, Math.ceil((tick + tickRadius) / spacing) * spacing);
    await chain.execute(addV3LiquidityCall(contracts, { ...terms, fee, tickLower, tickUpper }));
  }
  const [key] = await findPools(
    chain.client,
    contracts,
    fee === undefined ? { version: 2, tokens } : { version: 3, tokens, fees: [fee] },
  );
  return key;
}

export function testTokenCall(
  token: Address,
  functionName: "mint" | "approve" | "transfer",
  args: readonly [Address, bigint],
): Required<Omit<Call, "value">> {
  return { to: token, data: encodeFunctionData({ abi: TEST_TOKEN.abi, functionName, args }) };
}

/** A published contract, from the packages of `contracts/package.json`. */
export function uniswapArtifact(from: UniswapPackage, name: string): Artifact {
  const text = readFileSync(contractPackageFile(artifactSpecifier(from, name)), "utf8");
  const { abi, bytecode } = JSON.parse(text) as { abi: Abi; bytecode: string };
  return { abi, bytecode: `0x${bytecode.replace(/^0x/, "")}` };
}

/** A router computes pools' addresses from the hash of their creation code, so it finds no recompiled pool. */
function checkPoolCode(router: Artifact, pool: Artifact): void {
  const hash = keccak256(pool.bytecode);
  if (!router.bytecode.includes(hash.slice(2)))
    throw new UserError(
      `expected Uniswap's published pool code, found code with the hash ${hash}, which the router does not know`,
    );
}
