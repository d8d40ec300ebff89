import type { PlannedPool } from "../../chain/block-plan.ts";
import { RUN_TOKEN_DECIMALS } from "../../chain/block-plan.ts";
import type { Address, Pool, PoolSwap, Route } from "../../chain/uniswap/pool.ts";
import { reversed } from "../../chain/uniswap/pool.ts";
import type { TokenAmounts } from "../../chain/uniswap/position.ts";
import { divideUp, Q96, sqrtPriceOf } from "../../chain/uniswap/tick-math.ts";
import { type Routed, tradeInTwins } from "../../chain/uniswap/twin.ts";
import { parseDecimal } from "../../core/decimal.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import { INT32_MAX } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import type { Listed } from "../../model/listing.ts";
import { Side } from "../../model/side.ts";
import { largestThatFits } from "../../core/largest-that-fits.ts";

/** Levels on each side. Each is twice the size of the one before, and together they are half the liquidity. */
const LEVELS = 12;

export interface PoolTerms extends Pick<PlannedPool, "fee" | "tickRadius" | "tradesShares"> {
  /** The instrument is a pool, a route through the pools of others, or the shares of one. */
  readonly kind: "pool" | "route" | "shares";
  /** The places of its pools among the chain's, from the base asset to the quote asset. */
  readonly hops: readonly number[];
  readonly liquidityLots: Lots;
  /** The price of one ether, in units of the quote asset. */
  readonly etherUnits: Units;
}

interface Trade {
  readonly side: Side;
  readonly qtyLots: Lots;
}

export interface PoolQuote extends Routed {
  /** The quote asset's side of the swap in ticks times lots, rounded against the trader. */
  readonly tickLots: number;
}

/** An instrument's pools in its ticks and lots. The base side of a swap is always the exact one. */
export class PoolCurve {
  /** Undefined if the instrument has no pool of its own. */
  readonly planned: PlannedPool | undefined;
  readonly hops: readonly number[];
  /** From the base token to the quote token. Both fields are known once the pools are deployed. */
  #route: Route = { version: 2, tokens: [] };
  #isBaseToken0 = true;
  readonly #isShares: boolean;
  readonly #liquidityLots: Lots;
  readonly #lotWei: bigint;
  readonly #tickLotWei: bigint;

  constructor({ instrument }: Listed, { liquidityLots, kind, hops, fee, tickRadius, tradesShares }: PoolTerms) {
    const [tick, lot] = [parseDecimal(instrument.tick.text), parseDecimal(instrument.lot.text)];
    this.#liquidityLots = liquidityLots;
    this.#lotWei = lot.units * 10n ** BigInt(RUN_TOKEN_DECIMALS - lot.scale);
    this.#tickLotWei = (this.#lotWei * tick.units) / 10n ** BigInt(tick.scale);
    const lots = BigInt(liquidityLots);
    const amounts = [lots * this.#lotWei, lots * BigInt(instrument.referencePriceTicks) * this.#tickLotWei] as const;
    const { base, quote } = instrument;
    this.planned = kind === "pool" ? { base, quote, amounts, fee, tickRadius, tradesShares } : undefined;
    this.hops = hops;
    this.#isShares = kind === "shares";
  }

  onDeployed(states: readonly Pool[], quote: Address): void {
    const pools = this.poolsIn(states);
    const tokens = [quote];
    for (const { address, token0, token1 } of pools.toReversed())
      tokens.unshift(this.#isShares ? address : tokens[0] === token0 ? token1 : token0);
    const fees = pools.flatMap((pool) => (pool.version === 3 ? [pool.fee] : []));
    this.#route = fees.length === 0 ? { version: 2, tokens } : { version: 3, tokens, fees };
    this.#isBaseToken0 = tokens[0] === pools[0].token0;
  }

  /** Its own among all of the chain's pools, as the other methods take them. */
  poolsIn(states: readonly Pool[]): Pool[] {
    return this.hops.map((place) => states[place]);
  }

  /** The reverse of `poolsIn`. */
  store(pools: readonly Pool[], states: Pool[]): void {
    for (const [hop, place] of this.hops.entries()) states[place] = pools[hop];
  }

  routeOf({ side }: Trade): Route {
    return side === Side.sell ? this.#route : reversed(this.#route);
  }

  swapOf({ side, qtyLots }: Trade): PoolSwap {
    const isSell = side === Side.sell;
    return {
      zeroForOne: isSell === this.#isBaseToken0,
      exact: isSell ? "in" : "out",
      amount: BigInt(qtyLots) * this.#lotWei,
    };
  }

  /** The router's limit for an average price. */
  limitOf({ qtyLots, limitTicks }: Trade & { readonly limitTicks: Ticks }): bigint {
    return BigInt(qtyLots) * BigInt(limitTicks) * this.#tickLotWei;
  }

  /** @returns undefined unless the pool can fill the whole quantity at a price that the instrument has */
  quote(pools: readonly Pool[], trade: Trade): PoolQuote | undefined {
    const swap = this.swapOf(trade);
    const swapped = tradeInTwins(pools, this.#route.tokens, swap);
    if (swapped === undefined) return undefined;
    const tickLots = Number(
      swap.exact === "in" ? swapped.amountOut / this.#tickLotWei : divideUp(swapped.amountIn, this.#tickLotWei),
    );
    return tickLots >= trade.qtyLots && tickLots <= trade.qtyLots * PRICE_TICKS_MAX
      ? { ...swapped, tickLots }
      : undefined;
  }

  /** As much of a trade as the pools can fill, which may be nothing. */
  largestQuote(
    pools: readonly Pool[],
    { side, qtyLots }: Trade,
  ): { readonly qtyLots: Lots; readonly tickLots: number } {
    const largest = largestThatFits(qtyLots, (triedLots) => {
      const quote = this.quote(pools, { side, qtyLots: triedLots });
      return quote && { qtyLots: triedLots, tickLots: quote.tickLots };
    });
    return largest ?? { qtyLots: 0, tickLots: 0 };
  }

  /** The price without the fee, not rounded. */
  midTicks(pools: readonly Pool[]): number {
    let [base, quote] = [1n, 1n];
    for (const [hop, pool] of pools.entries()) {
      const amounts =
        pool.version === 2 ? [pool.reserve0, pool.reserve1] : [Q96 * Q96, pool.sqrtPriceX96 * pool.sqrtPriceX96];
      const [from, to] = this.#route.tokens[hop + 1] === pool.token1 ? amounts : amounts.toReversed();
      // Each token is half of a V2 pool's value.
      base *= this.#isShares && pool.version === 2 ? (pool.supply ?? 0n) / 2n : from;
      quote *= to;
    }
    return Number(quote * this.#lotWei) / Number(base * this.#tickLotWei);
  }

  sqrtPriceAt(priceTicks: Ticks): bigint {
    const [base, quote] = [this.#lotWei, BigInt(priceTicks) * this.#tickLotWei];
    return sqrtPriceOf(this.#isBaseToken0 ? { amount0: base, amount1: quote } : { amount0: quote, amount1: base });
  }

  /** Amounts of the base and the quote token, not rounded. */
  sizeOf({ amount0, amount1 }: TokenAmounts): { readonly lots: number; readonly tickLots: number } {
    const [base, quote] = this.#isBaseToken0 ? [amount0, amount1] : [amount1, amount0];
    return { lots: Number(base) / Number(this.#lotWei), tickLots: Number(quote) / Number(this.#tickLotWei) };
  }

  /** The curve as a taker of this side meets it: slices at their average prices, fee included. */
  levels(pools: readonly Pool[], side: Side): { readonly priceTicks: Ticks; readonly qtyLots: Lots }[] {
    const levels = [];
    let [lots, tickLots] = [0, 0];
    for (let level = 0; level < LEVELS; level++) {
      const qtyLots = Math.min(INT32_MAX, Math.ceil(this.#liquidityLots / (2 << (LEVELS - level))));
      const quote = this.quote(pools, { side, qtyLots: lots + qtyLots });
      if (quote === undefined) break;
      const price = (quote.tickLots - tickLots) / qtyLots;
      levels.push({ priceTicks: side === Side.buy ? Math.ceil(price) : Math.floor(price), qtyLots });
      [lots, tickLots] = [lots + qtyLots, quote.tickLots];
    }
    return levels;
  }
}
