import type { Log } from "viem";
import { encodeFunctionData, maxUint128, parseEventLogs } from "viem";
import type { Call } from "../call.ts";
import type { UniswapContracts } from "./abi.ts";
import { V2_ABI, V3_ABI } from "./abi.ts";
import type { V2Pool, V3Pool } from "./pool.ts";
import type { TickRange, TokenAmounts } from "./position.ts";
import type { Delivery } from "./swaps.ts";
import { checkBounded } from "./swaps.ts";

/** The call reverts if less than these amounts would move, which bounds the pool's price. */
export interface LiquidityTerms extends Delivery {
  readonly amount0Min: bigint;
  readonly amount1Min: bigint;
}

export interface V3Position {
  readonly tokenId: bigint;
  readonly liquidity: bigint;
}

type Tokens = Pick<V2Pool, "token0" | "token1">;

/** Deposits up to the given amounts for shares, and creates the pair if need be. */
export function addV2LiquidityCall(
  { v2Router }: Pick<UniswapContracts, "v2Router">,
  terms: Tokens & TokenAmounts & LiquidityTerms,
): Call {
  const { token0, token1, amount0, amount1, amount0Min, amount1Min, recipient, deadline } = checked(terms);
  const args = [token0, token1, amount0, amount1, amount0Min, amount1Min, recipient, deadline] as const;
  return { to: v2Router, data: encodeFunctionData({ abi: V2_ABI, functionName: "addLiquidity", args }) };
}

/** Redeems shares. They are an ERC-20 token at the pair's address, and the router needs an allowance for them. */
export function removeV2LiquidityCall(
  { v2Router }: Pick<UniswapContracts, "v2Router">,
  terms: Tokens & LiquidityTerms & { readonly shares: bigint },
): Call {
  const { token0, token1, shares, amount0Min, amount1Min, recipient, deadline } = checked(terms);
  const args = [token0, token1, shares, amount0Min, amount1Min, recipient, deadline] as const;
  return { to: v2Router, data: encodeFunctionData({ abi: V2_ABI, functionName: "removeLiquidity", args }) };
}

/** Opens a position with up to the given amounts. `positionsOf` finds it in the receipt. */
export function addV3LiquidityCall(
  { v3Positions }: Pick<UniswapContracts, "v3Positions">,
  terms: Tokens & Pick<V3Pool, "fee"> & TickRange & TokenAmounts & LiquidityTerms,
): Call {
  return { to: v3Positions, data: encodeFunctionData({ abi: V3_ABI, functionName: "mint", args: [checked(terms)] }) };
}

/** Withdraws liquidity from a position, along with all the fees that it has earned. With `burns`, it must be all of it. */
export function removeV3LiquidityCall(
  { v3Positions }: Pick<UniswapContracts, "v3Positions">,
  terms: V3Position & LiquidityTerms & { readonly burns?: boolean },
): Call {
  const everything = { ...terms, amount0Max: maxUint128, amount1Max: maxUint128 };
  const calls = [
    encodeFunctionData({ abi: V3_ABI, functionName: "decreaseLiquidity", args: [checked(terms)] }),
    encodeFunctionData({ abi: V3_ABI, functionName: "collect", args: [everything] }),
  ];
  if (terms.burns === true)
    calls.push(encodeFunctionData({ abi: V3_ABI, functionName: "burn", args: [terms.tokenId] }));
  return { to: v3Positions, data: encodeFunctionData({ abi: V3_ABI, functionName: "multicall", args: [calls] }) };
}

export function positionsOf(logs: Log[]): (V3Position & TokenAmounts)[] {
  return parseEventLogs({ abi: V3_ABI, eventName: "IncreaseLiquidity", logs }).map(({ args }) => args);
}

/** What a transaction took out of a V3 position, by the pool's events. */
export function withdrawalOf(logs: Log[]): { readonly moved: TokenAmounts; readonly fees: TokenAmounts } | undefined {
  const burned = parseEventLogs({ abi: V3_ABI, eventName: "Burn", logs }).at(0)?.args;
  const paid = parseEventLogs({ abi: V3_ABI, eventName: "Collect", logs }).at(0)?.args;
  if (burned === undefined || paid === undefined) return undefined;
  const { amount0, amount1 } = burned;
  return { moved: { amount0, amount1 }, fees: { amount0: paid.amount0 - amount0, amount1: paid.amount1 - amount1 } };
}

/** A V3 position away from the price holds only one token, so one of the minimums may be 0. */
function checked<Terms extends LiquidityTerms>(terms: Terms): Terms {
  checkBounded("a change of liquidity", {
    "minimum amounts": terms.amount0Min + terms.amount1Min,
    deadline: terms.deadline,
  });
  return terms;
}
