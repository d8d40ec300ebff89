import { type Address, erc20Abi } from "viem";

import { UserError } from "../../core/errors.ts";
import { ln } from "../../core/portable-math.ts";
import type { Call } from "../call.ts";
import { amountText, type Token } from "../erc20.ts";
import type { Header } from "../rpc/endpoints.ts";
import type { ExpectedChange } from "../transactions/simulation.ts";
import { V2_ABI } from "../uniswap/abi.ts";
import {
  addV2LiquidityCall,
  addV3LiquidityCall,
  type LiquidityTerms,
  removeV2LiquidityCall,
  removeV3LiquidityCall,
} from "../uniswap/liquidity.ts";
import type { V2Pool, V3Pool } from "../uniswap/pool.ts";
import { liquidityFor, positionAmounts, type TickRange, type TokenAmounts } from "../uniswap/position.ts";
import { TICK_MAX } from "../uniswap/tick-math.ts";
import { contractOf, listedPair, poolOf, readPosition, type TokenPair } from "./positions.ts";
import type { Wallet } from "./wallet.ts";

const BPS = 10_000n;

export interface LiquidityPlan {
  readonly calls: readonly Call[];
  readonly changes: readonly ExpectedChange[];
  /** It may be left with a part of its allowances for the `approved` tokens. */
  readonly spender: Address;
  readonly approved: readonly Token[];
}

export interface Deposit {
  /** The most to deposit of each token. */
  readonly base: { readonly token: Token; readonly amount: bigint };
  readonly quote: Deposit["base"];
  /** Left out for V2. The fee is in millionths, and the prices are of one base token. */
  readonly v3?: { readonly fee: number; readonly prices: readonly number[] } | undefined;
}

/** Plans a deposit into an existing pool, at its present price. @throws {UserError} */
export async function planDeposit(wallet: Wallet, { base, quote, v3 }: Deposit): Promise<LiquidityPlan> {
  const tokens = listedPair(wallet, [base.token.address, quote.token.address]);
  if (tokens === undefined) throw new UserError(`expected two different tokens, found ${base.token.symbol} twice`);
  const isBaseFirst = tokens[0].address === base.token.address;
  const most = isBaseFirst
    ? { amount0: base.amount, amount1: quote.amount }
    : { amount0: quote.amount, amount1: base.amount };
  const { head } = await wallet.sender.refresh();
  const pool = await poolOf(wallet, tokens, v3?.fee, head.hash);
  const spender = contractOf(wallet, pool.version === 2 ? "v2Router" : "v3Positions");
  let call: Call;
  if (pool.version === 2) {
    if (!wallet.settings.policy.tokens.some(({ address }) => address === pool.address))
      throw new UserError(
        `list the pool's shares among the wallet's tokens first, so that they can be redeemed: ${pool.address}`,
      );
    const least = lessSlippage(wallet, inProportion(pool, most));
    call = addV2LiquidityCall({ v2Router: spender }, { ...pool, ...most, ...termsOf(wallet, head, least) });
  } else {
    const range = rangeOf(
      pool,
      tokens,
      (v3?.prices ?? []).map((price) => (isBaseFirst ? price : 1 / price)),
    );
    const least = leastNearPrice(wallet, pool, (price) =>
      positionAmounts(price, { ...range, liquidity: liquidityFor(price, range, most) }, "down"),
    );
    call = addV3LiquidityCall(
      { v3Positions: spender },
      { ...pool, ...range, ...most, ...termsOf(wallet, head, least) },
    );
  }

  const paid = [base, quote].filter(({ amount }) => amount > 0n);
  const approvals = await Promise.all(paid.map(({ token, amount }) => wallet.approvalCalls(token, spender, amount)));
  const changes = paid.map(({ token, amount }) => ({ token, holder: wallet.address, least: -amount }));
  return { calls: [...approvals.flat(), call], changes, spender, approved: paid.map(({ token }) => token) };
}

/** Plans to redeem all of the account's shares of a V2 pool. @throws {UserError} */
export async function planV2Withdrawal(wallet: Wallet, token: Token): Promise<LiquidityPlan> {
  const { head } = await wallet.sender.refresh();
  const pair = { address: token.address, abi: V2_ABI, blockHash: head.hash };
  const [supply, ...addresses] = await wallet.endpoints.agreed(`${token.symbol} as the shares of a V2 pool`, (client) =>
    Promise.all([
      client.readContract({ ...pair, abi: erc20Abi, functionName: "totalSupply" }),
      client.readContract({ ...pair, functionName: "token0" }),
      client.readContract({ ...pair, functionName: "token1" }),
    ]),
  );
  const tokens = listedPair(wallet, addresses);
  if (tokens === undefined) throw new UserError(`expected ${addresses.join(" and ")} among the wallet's tokens`);
  const shares = await wallet.balanceOf(token, head.hash);
  if (shares === 0n) throw new UserError(`expected shares to redeem, found ${amountText(token, shares)}`);
  const pool = (await poolOf(wallet, tokens, undefined, head.hash)) as V2Pool;
  const least = lessSlippage(wallet, {
    amount0: (pool.reserve0 * shares) / supply,
    amount1: (pool.reserve1 * shares) / supply,
  });
  const spender = contractOf(wallet, "v2Router");
  const call = removeV2LiquidityCall({ v2Router: spender }, { ...pool, shares, ...termsOf(wallet, head, least) });
  return {
    calls: [...(await wallet.approvalCalls(token, spender, shares)), call],
    changes: [...receiving(wallet, tokens, least), { token, holder: wallet.address, least: -shares }],
    spender,
    approved: [token],
  };
}

/** Plans to empty a V3 position, fees included. @throws {UserError} */
export async function planV3Withdrawal(wallet: Wallet, tokenId: bigint): Promise<LiquidityPlan> {
  const { head } = await wallet.sender.refresh();
  const position = await readPosition(wallet, tokenId, head.hash);
  if (position === undefined)
    throw new UserError(`position ${tokenId} is empty, or has a token that the wallet does not list`);
  const least = leastNearPrice(wallet, position.pool, (price) => positionAmounts(price, position, "down"));
  const spender = contractOf(wallet, "v3Positions");
  const call = removeV3LiquidityCall({ v3Positions: spender }, { ...position, ...termsOf(wallet, head, least) });
  return { calls: [call], changes: receiving(wallet, position.tokens, least), spender, approved: [] };
}

function termsOf({ address, settings }: Wallet, head: Header, least: TokenAmounts): LiquidityTerms {
  if (least.amount0 + least.amount1 === 0n)
    throw new UserError("nothing would move at the pool's price: expected more of both tokens");
  const deadline = head.timestamp + BigInt(settings.deadlineSeconds);
  return { amount0Min: least.amount0, amount1Min: least.amount1, recipient: address, deadline };
}

function receiving(
  { address: holder }: Wallet,
  tokens: TokenPair,
  { amount0, amount1 }: TokenAmounts,
): ExpectedChange[] {
  return [amount0, amount1].map((least, index) => ({ token: tokens[index], holder, least }));
}

function inProportion({ reserve0, reserve1 }: V2Pool, { amount0, amount1 }: TokenAmounts): TokenAmounts {
  if (reserve0 === 0n) return { amount0, amount1 };
  const matching = (amount0 * reserve1) / reserve0;
  return matching <= amount1 ? { amount0, amount1: matching } : { amount0: (amount1 * reserve0) / reserve1, amount1 };
}

function lessSlippage({ settings }: Wallet, { amount0, amount1 }: TokenAmounts): TokenAmounts {
  const kept = BPS - BigInt(settings.slippageBps);
  return { amount0: (amount0 * kept) / BPS, amount1: (amount1 * kept) / BPS };
}

/** A V3 position's amounts change much faster than the price, so the slippage applies to the price. */
function leastNearPrice(
  wallet: Wallet,
  { sqrtPriceX96 }: V3Pool,
  amountsAt: (sqrtPrice: bigint) => TokenAmounts,
): TokenAmounts {
  const move = (sqrtPriceX96 * BigInt(wallet.settings.slippageBps)) / (2n * BPS);
  const least = { amount0: amountsAt(sqrtPriceX96 + move).amount0, amount1: amountsAt(sqrtPriceX96 - move).amount1 };
  // A range that is narrower than the slippage would be left without any bound.
  return lessSlippage(wallet, least.amount0 + least.amount1 > 0n ? least : amountsAt(sqrtPriceX96));
}

/** The ticks around two prices of token 0. */
function rangeOf({ tickSpacing }: V3Pool, tokens: TokenPair, prices: readonly number[]): TickRange {
  const scale = (tokens[1].decimals - tokens[0].decimals) * ln(10);
  const steps = prices.map((price) => (ln(price) + scale) / ln(1.0001) / tickSpacing);
  const [tickLower, tickUpper] = [
    Math.floor(Math.min(...steps)) * tickSpacing,
    Math.ceil(Math.max(...steps)) * tickSpacing,
  ];
  if (tickLower >= -TICK_MAX && tickLower < tickUpper && tickUpper <= TICK_MAX) return { tickLower, tickUpper };
  throw new UserError(`expected a range within ${TICK_MAX} ticks of 0, found ticks ${tickLower} to ${tickUpper}`);
}
