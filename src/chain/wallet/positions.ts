import type { Address, Hash } from "viem";

import { UserError } from "../../core/errors.ts";
import type { Token } from "../erc20.ts";
import { V3_ABI } from "../uniswap/abi.ts";
import { isToken0, type Pool, type Route, type V3Pool } from "../uniswap/pool.ts";
import type { Position } from "../uniswap/position.ts";
import { findPools, readPool } from "../uniswap/read-pool.ts";
import type { Wallet } from "./wallet.ts";

/** Anybody can send positions to an account, and each costs several requests. */
const LISTED_MAX = 100n;

/** Token 0 and token 1 of a pool. */
export type TokenPair = readonly [Token, Token];

export interface HeldPosition extends Position {
  readonly tokenId: bigint;
  readonly tokens: TokenPair;
  readonly pool: V3Pool;
}

/** The V3 positions that hold listed tokens, among the account's newest hundred. */
export async function listPositions(wallet: Wallet, blockHash: Hash): Promise<HeldPosition[]> {
  if (!("v3Positions" in wallet.settings.contracts)) return [];
  const manager = { address: contractOf(wallet, "v3Positions"), abi: V3_ABI, blockHash };
  const tokenIds = await wallet.endpoints.agreed("the account's positions", async (client) => {
    const count = await client.readContract({ ...manager, functionName: "balanceOf", args: [wallet.address] });
    const found = [];
    for (let index = count > LISTED_MAX ? count - LISTED_MAX : 0n; index < count; index++)
      found.push(
        await client.readContract({ ...manager, functionName: "tokenOfOwnerByIndex", args: [wallet.address, index] }),
      );
    return found;
  });
  const positions = [];
  for (const tokenId of tokenIds) positions.push(await readPosition(wallet, tokenId, blockHash));
  return positions.filter((position) => position !== undefined);
}

/** @returns undefined if it is empty, or has a token that the wallet does not list */
export async function readPosition(
  wallet: Wallet,
  tokenId: bigint,
  blockHash: Hash,
): Promise<HeldPosition | undefined> {
  const address = contractOf(wallet, "v3Positions");
  const { token0, token1, fee, tickLower, tickUpper, liquidity } = await wallet.endpoints.agreed(
    `position ${tokenId}`,
    (client) => client.readContract({ address, abi: V3_ABI, blockHash, functionName: "positions", args: [tokenId] }),
  );
  const tokens = listedPair(wallet, [token0, token1]);
  if (tokens === undefined || liquidity === 0n) return undefined;
  return {
    tokenId,
    tokens,
    tickLower,
    tickUpper,
    liquidity,
    pool: (await poolOf(wallet, tokens, fee, blockHash)) as V3Pool,
  };
}

/** The V3 pool with this fee, or without one the V2 pool. */
export function poolOf(wallet: Wallet, pair: TokenPair, fee: number | undefined, blockHash: Hash): Promise<Pool> {
  const tokens = pair.map(({ address }) => address);
  const route: Route = fee === undefined ? { version: 2, tokens } : { version: 3, tokens, fees: [fee] };
  const factory = contractOf(wallet, `v${route.version}Factory`);
  return wallet.endpoints.agreed(`the pool of ${pair[0].symbol} and ${pair[1].symbol}`, async (client) => {
    const [key] = await findPools(client, { v2Factory: factory, v3Factory: factory }, route);
    return readPool(client, key, { blockHash, tickRadius: 0 });
  });
}

/** @returns undefined unless they are two of the wallet's tokens */
export function listedPair({ settings }: Wallet, addresses: readonly Address[]): TokenPair | undefined {
  const [one, other] = settings.policy.tokens.filter(({ address }) => addresses.includes(address));
  if (other === undefined) return undefined;
  return isToken0(one.address, other.address) ? [one, other] : [other, one];
}

export function contractOf({ settings }: Wallet, name: string): Address {
  if (name in settings.contracts) return settings.contracts[name].address;
  throw new UserError(`expected contracts.${name} in the wallet's settings`);
}
