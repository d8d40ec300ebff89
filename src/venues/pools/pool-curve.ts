import type { PlannedPool } from "../../chain/block-plan.ts";
import { RUN_TOKEN_DECIMALS } from "../../chain/block-plan.ts";
import type { Pool, PoolSwap, Swapped } from "../../chain/uniswap/pool.ts";
import type { TokenAmounts } from "../../chain/uniswap/position.ts";
import { divideUp, Q96, sqrtPriceOf } from "../../chain/uniswap/tick-math.ts";
import { swapInTwin } from "../../chain/uniswap/twin.ts";
import { parseDecimal } from "../../core/decimal.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import { INT32_MAX } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import type { Listed } from "../../model/listing.ts";
import { Side } from "../../model/side.ts";

/** Levels on each side. Each is twice the size of the one before, and together they are half the liquidity. */
const LEVELS = 12;

export interface PoolTerms extends Pick<PlannedPool, "fee" | "tickRadius"> {
  readonly liquidityLots: Lots;
  /** The price of one ether, in units of the quote asset. */
  readonly etherUnits: Units;
}

interface Trade {
  readonly side: Side;
  readonly qtyLots: Lots;
}

export interface PoolQuote extends Swapped {
  /** The quote asset's side of the swap in ticks times lots, rounded against the trader. */
  readonly tickLots: number;
}

/** A pool in the ticks and lots of its instrument. The base side of a swap is always the exact one. */
export class PoolCurve {
  readonly planned: PlannedPool;
  /** Known once the tokens are deployed. */
  isBaseToken0 = true;
  readonly #liquidityLots: Lots;
  readonly #lotWei: bigint;
  readonly #tickLotWei: bigint;

  constructor({ instrument }: Listed, { liquidityLots, fee, tickRadius }: PoolTerms) {
    const [tick, lot] = [parseDecimal(instrument.tick.text), parseDecimal(instrument.lot.text)];
    this.#liquidityLots = liquidityLots;
    this.#lotWei = lot.units * 10n ** BigInt(RUN_TOKEN_DECIMALS - lot.scale);
    this.#tickLotWei = (this.#lotWei * tick.units) / 10n ** BigInt(tick.scale);
    const lots = BigInt(liquidityLots);
    const amounts = [lots * this.#lotWei, lots * BigInt(instrument.referencePriceTicks) * this.#tickLotWei] as const;
    this.planned = { base: instrument.base, quote: instrument.quote, amounts, fee, tickRadius };
  }

  swapOf({ side, qtyLots }: Trade): PoolSwap {
    const isSell = side === Side.sell;
    return {
      zeroForOne: isSell === this.isBaseToken0,
      exact: isSell ? "in" : "out",
      amount: BigInt(qtyLots) * this.#lotWei,
    };
  }

  /** The router's limit for an average price. */
  limitOf({ qtyLots, limitTicks }: Trade & { readonly limitTicks: Ticks }): bigint {
    return BigInt(qtyLots) * BigInt(limitTicks) * this.#tickLotWei;
  }

  /** @returns undefined unless the pool can fill the whole quantity at a price that the instrument has */
  quote(pool: Pool, trade: Trade): PoolQuote | undefined {
    const swap = this.swapOf(trade);
    const swapped = swapInTwin(pool, swap);
    if (swapped === undefined || (swap.exact === "in" ? swapped.amountIn : swapped.amountOut) !== swap.amount)
      return undefined;
    const tickLots = Number(
      swap.exact === "in" ? swapped.amountOut / this.#tickLotWei : divideUp(swapped.amountIn, this.#tickLotWei),
    );
    return tickLots >= trade.qtyLots && tickLots <= trade.qtyLots * PRICE_TICKS_MAX
      ? { ...swapped, tickLots }
      : undefined;
  }

  /** The price without the fee, not rounded. */
  midTicks(pool: Pool): number {
    const [amount0, amount1] =
      pool.version === 2 ? [pool.reserve0, pool.reserve1] : [Q96 * Q96, pool.sqrtPriceX96 * pool.sqrtPriceX96];
    const [base, quote] = this.isBaseToken0 ? [amount0, amount1] : [amount1, amount0];
    return Number(quote * this.#lotWei) / Number(base * this.#tickLotWei);
  }

  sqrtPriceAt(priceTicks: Ticks): bigint {
    const [base, quote] = [this.#lotWei, BigInt(priceTicks) * this.#tickLotWei];
    return sqrtPriceOf(this.isBaseToken0 ? { amount0: base, amount1: quote } : { amount0: quote, amount1: base });
  }

  /** Amounts of the base and the quote token, not rounded. */
  sizeOf({ amount0, amount1 }: TokenAmounts): { readonly lots: number; readonly tickLots: number } {
    const [base, quote] = this.isBaseToken0 ? [amount0, amount1] : [amount1, amount0];
    return { lots: Number(base) / Number(this.#lotWei), tickLots: Number(quote) / Number(this.#tickLotWei) };
  }

  /** The curve as a taker of this side meets it: slices at their average prices, fee included. */
  levels(pool: Pool, side: Side): { readonly priceTicks: Ticks; readonly qtyLots: Lots }[] {
    const levels = [];
    let [lots, tickLots] = [0, 0];
    for (let level = 0; level < LEVELS; level++) {
      const qtyLots = Math.min(INT32_MAX, Math.ceil(this.#liquidityLots / (2 << (LEVELS - level))));
      const quote = this.quote(pool, { side, qtyLots: lots + qtyLots });
      if (quote === undefined) break;
      const price = (quote.tickLots - tickLots) / qtyLots;
      levels.push({ priceTicks: side === Side.buy ? Math.ceil(price) : Math.floor(price), qtyLots });
      [lots, tickLots] = [lots + qtyLots, quote.tickLots];
    }
    return levels;
  }
}
