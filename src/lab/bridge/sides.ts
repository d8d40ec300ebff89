import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  decodeFunctionData,
  type Hex,
  isAddressEqual,
  keccak256,
  maxUint256,
  parseEther,
  parseGwei,
} from "viem";

import type { Call } from "../../chain/call.ts";
import { HASH_TIME_LOCK } from "../../chain/compiled/hash-time-lock.ts";
import { TEST_TOKEN } from "../../chain/compiled/test-token.ts";
import type { Token } from "../../chain/erc20.ts";
import { createPool, deployUniswap, testTokenCall } from "../../chain/local/deploy-uniswap.ts";
import { devAccount } from "../../chain/local/dev-accounts.ts";
import type { LocalChain } from "../../chain/local/local-chain.ts";
import { type UniswapContracts, V2_ABI } from "../../chain/uniswap/abi.ts";
import type { PoolKey } from "../../chain/uniswap/read-pool.ts";
import { swapCall, type SwapOrder } from "../../chain/uniswap/swaps.ts";
import { SETTINGS_FILE } from "../../chain/wallet/settings.ts";
import { ASSETS, type BridgeScenario, SYMBOLS, type TokenSymbol } from "./scenario.ts";

/** The parties' well-known accounts. The deployer plays all other traders. */
const ACCOUNTS = { agent: 2, bridge: 3 } as const;
export const PARTIES = ["agent", "bridge"] as const;
export type PartyName = (typeof PARTIES)[number];
export const ADDRESSES: Readonly<Record<PartyName, Address>> = {
  agent: devAccount(ACCOUNTS.agent).address,
  bridge: devAccount(ACCOUNTS.bridge).address,
};
export const ONE_WETH = parseEther("1");

/** More than any scenario can spend. */
const PLENTY = 1n << 110n;

/** One of the two chains. */
export interface Side {
  readonly name: string;
  readonly node: LocalChain;
  readonly uniswap: UniswapContracts;
  readonly locks: Address;
  readonly tokens: Readonly<Record<TokenSymbol, Token>>;
  readonly pool: PoolKey;
}

/** Deploys the contracts and the pool, and funds everybody, all in final blocks. */
export async function deploySide(node: LocalChain, scenario: BridgeScenario, index: number): Promise<Side> {
  const { name, price, liquidity } = scenario.chains[index];
  await node.control.setBlockTimestampInterval({ interval: 1 });
  const uniswap = await deployUniswap(node);
  const deploy = async (symbol: TokenSymbol): Promise<Token> => {
    const address = await node.deploy(TEST_TOKEN, [symbol, symbol, ASSETS[symbol].decimals]);
    for (const party of PARTIES)
      await node.send(testTokenCall(address, "mint", [ADDRESSES[party], scenario[party].holds[symbol]]));
    await node.send(testTokenCall(address, "mint", [node.deployer.address, PLENTY]));
    return { ...ASSETS[symbol], address };
  };
  const tokens = { WETH: await deploy("WETH"), USDC: await deploy("USDC") };
  const amounts = [liquidity, (liquidity * price) / ONE_WETH] as const;
  const pool = await createPool(node, uniswap, { tokens: [tokens.WETH.address, tokens.USDC.address], amounts });
  for (const symbol of SYMBOLS)
    await node.send(testTokenCall(tokens[symbol].address, "approve", [uniswap.v2Router, maxUint256]));
  const locks = await node.deploy(HASH_TIME_LOCK);
  await node.mine(scenario.confirmations);
  return { name, node, uniswap, locks, tokens, pool };
}

/** Writes each party's wallet for a chain into `root`/party/chain id. */
export async function writeWallets(
  { node, uniswap, locks, tokens }: Side,
  root: string,
  confirmations: number,
): Promise<void> {
  const entry = async (address: Address, ...methods: string[]): Promise<object> => ({
    address,
    methods,
    codeHash: keccak256((await node.client.getCode({ address })) as Hex),
  });
  const token = async ({ address, decimals }: Token): Promise<object> => ({
    decimals,
    ...(await entry(address, "approve")),
  });
  const settings = {
    chainId: node.chainId,
    endpoints: [node.url],
    confirmations,
    // The chains keep simulated time.
    lagSecondsMax: Number.MAX_SAFE_INTEGER,
    tipGwei: "0.1",
    tokens: { WETH: await token(tokens.WETH), USDC: await token(tokens.USDC) },
    contracts: {
      v2Factory: await entry(uniswap.v2Factory),
      v2Router: await entry(uniswap.v2Router, "swapExactTokensForTokens", "swapTokensForExactTokens"),
      hashTimeLock: await entry(locks, "lock", "claim", "refund"),
    },
    perDay: { ETH: String(PLENTY), WETH: String(PLENTY), USDC: String(PLENTY) },
  };
  for (const party of PARTIES) {
    const folder = join(root, party, String(node.chainId));
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(join(folder, SETTINGS_FILE), JSON.stringify({ ...settings, devAccount: ACCOUNTS[party] }), {
      mode: 0o600,
    });
  }
}

export async function mineAt({ node }: Side, time: number): Promise<void> {
  await node.control.setNextBlockBaseFeePerGas({ baseFeePerGas: parseGwei("1") });
  await node.control.setNextBlockTimestamp({ timestamp: BigInt(time) });
  await node.mine();
}

/** A swap in a chain's pool that pays with `sold`. */
export function poolCall({ uniswap, tokens }: Side, sold: TokenSymbol, order: Omit<SwapOrder, "route">): Call {
  const path = [tokens[sold].address, tokens[sold === "WETH" ? "USDC" : "WETH"].address];
  return swapCall(uniswap, { ...order, route: { version: 2, tokens: path } });
}

/** Reads back a `poolCall` for an exact amount of WETH, which is negative for a sale. @returns undefined for another call */
export function swapOfCall({ uniswap }: Side, { to, data }: Call): { weth: bigint; limit: bigint } | undefined {
  if (data === undefined || !isAddressEqual(to, uniswap.v2Router)) return undefined;
  const { functionName, args } = decodeFunctionData({ abi: V2_ABI, data });
  if (functionName === "swapTokensForExactTokens") return { weth: args[0], limit: args[1] };
  return functionName === "swapExactTokensForTokens" ? { weth: -args[0], limit: args[1] } : undefined;
}
