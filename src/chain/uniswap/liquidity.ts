import type { Log } from "viem";
import { encodeFunctionData, maxUint128, parseEventLogs } from "viem";
import type { Call } from "../call.ts";
import type { UniswapContracts } from "./abi.ts";
import { V2_ABI, V3_ABI } from "./abi.ts";
import type { V2Pool, V3Pool } from "./pool.ts";
import type { Delivery } from "./swaps.ts";
import { checkBounded } from "./swaps.ts";
import { sqrtPriceAtTick } from "./tick-math.ts";
import { amount0Between, amount1Between } from "./v3-twin.ts";

export interface TokenAmounts {
  readonly amount0: bigint;
  readonly amount1: bigint;
}

/** The call reverts if less than these amounts would move, which bounds the pool's price. */
export interface LiquidityTerms extends Delivery {
  readonly amount0Min: bigint;
  readonly amount1Min: bigint;
}

export interface TickRange {
  readonly tickLower: number;
  readonly tickUpper: number;
}

export interface V3Position {
  readonly tokenId: bigint;
  readonly liquidity: bigint;
}

type Tokens = Pick<V2Pool, "token0" | "token1">;

/** Deposits up to the given amounts for shares, and creates the pair if need be. */
export function addV2LiquidityCall(
  { v2Router }: UniswapContracts,
  terms: Tokens & TokenAmounts & LiquidityTerms,
): Call {
  const { token0, token1, amount0, amount1, amount0Min, amount1Min, recipient, deadline } = checked(terms);
  const args = [token0, token1, amount0, amount1, amount0Min, amount1Min, recipient, deadline] as const;
  return { to: v2Router, data: encodeFunctionData({ abi: V2_ABI, functionName: "addLiquidity", args }) };
}

/** Redeems shares. They are an ERC-20 token at the pair's address, and the router needs an allowance for them. */
export function removeV2LiquidityCall(
  { v2Router }: UniswapContracts,
  terms: Tokens & LiquidityTerms & { readonly shares: bigint },
): Call {
  const { token0, token1, shares, amount0Min, amount1Min, recipient, deadline } = checked(terms);
  const args = [token0, token1, shares, amount0Min, amount1Min, recipient, deadline] as const;
  return { to: v2Router, data: encodeFunctionData({ abi: V2_ABI, functionName: "removeLiquidity", args }) };
}

/** Opens a position with up to the given amounts. `positionsOf` finds it in the receipt. */
export function addV3LiquidityCall(
  { v3Positions }: UniswapContracts,
  terms: Tokens & Pick<V3Pool, "fee"> & TickRange & TokenAmounts & LiquidityTerms,
): Call {
  return { to: v3Positions, data: encodeFunctionData({ abi: V3_ABI, functionName: "mint", args: [checked(terms)] }) };
}

/** Withdraws liquidity from a position, along with all the fees that it has earned. */
export function removeV3LiquidityCall({ v3Positions }: UniswapContracts, terms: V3Position & LiquidityTerms): Call {
  const everything = { ...terms, amount0Max: maxUint128, amount1Max: maxUint128 };
  const calls = [
    encodeFunctionData({ abi: V3_ABI, functionName: "decreaseLiquidity", args: [checked(terms)] }),
    encodeFunctionData({ abi: V3_ABI, functionName: "collect", args: [everything] }),
  ];
  return { to: v3Positions, data: encodeFunctionData({ abi: V3_ABI, functionName: "multicall", args: [calls] }) };
}

export function positionsOf(logs: Log[]): (V3Position & TokenAmounts)[] {
  return parseEventLogs({ abi: V3_ABI, eventName: "IncreaseLiquidity", logs }).map(({ args }) => args);
}

/** The tokens in a V3 position at a price, without fees. Deposits round up and withdrawals down. */
export function positionAmounts(
  sqrtPriceX96: bigint,
  position: TickRange & { readonly liquidity: bigint },
  rounding: "up" | "down",
): TokenAmounts {
  const [low, high] = [sqrtPriceAtTick(position.tickLower), sqrtPriceAtTick(position.tickUpper)];
  const raised = sqrtPriceX96 < low ? low : sqrtPriceX96;
  const price = raised > high ? high : raised;
  return {
    amount0: amount0Between(price, high, position.liquidity, rounding),
    amount1: amount1Between(low, price, position.liquidity, rounding),
  };
}

/** A V3 position away from the price holds only one token, so one of the minimums may be 0. */
function checked<Terms extends LiquidityTerms>(terms: Terms): Terms {
  checkBounded("a change of liquidity", {
    "minimum amounts": terms.amount0Min + terms.amount1Min,
    deadline: terms.deadline,
  });
  return terms;
}
