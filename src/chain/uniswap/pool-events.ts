// What the logs of pools say about their prices and their trading.
import { type Address, type PublicClient, getAddress, parseAbi, zeroAddress } from "viem";
import { V2_ABI, V3_ABI } from "./abi.ts";
import type { PoolKey } from "./read-pool.ts";

const PRICE_ABI = parseAbi([
  "event Sync(uint112 reserve0, uint112 reserve1)",
  "event Initialize(uint160 sqrtPriceX96, int24 tick)",
]);
const SHARES_ABI = parseAbi([
  "event Transfer(address indexed from, address indexed to, uint256 value)",
  "function totalSupply() view returns (uint256)",
]);
const SWAPS = [...V2_ABI, ...V3_ABI].filter((item) => item.type === "event" && item.name === "Swap");

/** Amounts of both tokens that are worth the same, in their smallest units. In V2 they are the reserves. */
export type PoolPrice = readonly [amount0: number, amount1: number];

export interface PoolEvent {
  readonly pool: Address;
  readonly blockNumber: bigint;
  /** The block's time, if the node tells it. */
  readonly seconds?: number | undefined;
  /** After the event, if that has set it. */
  readonly price?: PoolPrice;
  /** How much of each token a swap has moved. */
  readonly traded?: readonly [amount0: number, amount1: number];
  /** Negative if shares were burnt. */
  readonly mintedShares?: number;
}

export interface PoolLogsRange {
  readonly pools: readonly Address[];
  readonly fromBlock: bigint;
  readonly toBlock: bigint;
  readonly hasShares: boolean;
}

/** Oldest first. */
export async function readPoolEvents(client: PublicClient, range: PoolLogsRange): Promise<PoolEvent[]> {
  const { pools, fromBlock, toBlock, hasShares } = range;
  const events = [...SWAPS, ...PRICE_ABI, ...(hasShares ? [SHARES_ABI[0]] : [])];
  const logs = await client.getLogs({ address: [...pools], events, fromBlock, toBlock, strict: true });
  return logs.map(({ address, blockNumber, blockTimestamp, args }) => {
    const seconds = Number(blockTimestamp ?? 0) || undefined;
    const head = { pool: getAddress(address), blockNumber, seconds };
    if ("reserve0" in args) return { ...head, price: [Number(args.reserve0), Number(args.reserve1)] };
    if ("value" in args) {
      const sign = args.from === zeroAddress ? 1 : -Number(args.to === zeroAddress);
      return { ...head, mintedShares: sign * Number(args.value) };
    }
    if ("amount0In" in args) {
      const traded = [args.amount0In - args.amount0Out, args.amount1In - args.amount1Out] as const;
      return { ...head, traded: [Math.abs(Number(traded[0])), Math.abs(Number(traded[1]))] };
    }
    const price = priceAtRoot(args.sqrtPriceX96);
    if (!("amount0" in args)) return { ...head, price };
    return { ...head, price, traded: [Math.abs(Number(args.amount0)), Math.abs(Number(args.amount1))] };
  });
}

/** It fails at a node that no longer has the block's state. */
export async function readPoolPrice(client: PublicClient, key: PoolKey, blockNumber: bigint): Promise<PoolPrice> {
  const at = { address: key.address, blockNumber };
  if (key.version === 3) {
    const [sqrtPriceX96] = await client.readContract({ ...at, abi: V3_ABI, functionName: "slot0" });
    return priceAtRoot(sqrtPriceX96);
  }
  const [reserve0, reserve1] = await client.readContract({ ...at, abi: V2_ABI, functionName: "getReserves" });
  return [Number(reserve0), Number(reserve1)];
}

export async function readShareSupply(
  client: PublicClient,
  { address }: PoolKey,
  blockNumber: bigint,
): Promise<number> {
  return Number(await client.readContract({ address, blockNumber, abi: SHARES_ABI, functionName: "totalSupply" }));
}

function priceAtRoot(sqrtPriceX96: bigint): PoolPrice {
  const root = Number(sqrtPriceX96) / 2 ** 96;
  return [1, root * root];
}
