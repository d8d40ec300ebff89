import type { PlannedChange } from "../../chain/block-plan.ts";
import type { Pool, V3Pool } from "../../chain/uniswap/pool.ts";
import type { TokenAmounts } from "../../chain/uniswap/position.ts";
import { positionAmounts, withPositions } from "../../chain/uniswap/position.ts";
import { covers, rangeBeyond, rangePosition } from "../../chain/uniswap/range-order.ts";
import { sqrtPriceAtTick } from "../../chain/uniswap/tick-math.ts";
import { assert } from "../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { FlagBits } from "../../model/order-flags.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Reason } from "../../model/reason.ts";
import { Side } from "../../model/side.ts";
import type { OrderRange, RangeOrder, Swap } from "./mempool.ts";
import type { PoolCurve } from "./pool-curve.ts";

/** A thousand positions of this size stay below what the contract allows at one tick. */
const LIQUIDITY_MAX = 1n << 97n;
/** With less of a token, in its smallest unit, rounding would decide the price. */
const AMOUNT_MIN = 1_000_000n;

/** A deposit or withdrawal in a block. */
export interface LiquidityChange {
  readonly planned: PlannedChange;
  /** Without fees. Undefined if it reverts. */
  readonly moved: TokenAmounts | undefined;
}

/** A withdrawn position as a trade. */
export interface Conversion {
  readonly qtyLots: Lots;
  readonly priceTicks: Ticks;
  /** The position's fees, and what rounding took from the price. */
  readonly earnedTickLots: number;
}

/** The post-only orders of one V3 pool. Each is a position of one token, which turns into the other as the price crosses it. */
export class RangeOrders {
  /** Those whose liquidity is in the pool. */
  readonly open = new Set<RangeOrder>();
  readonly #curve: PoolCurve;
  readonly #deployed: V3Pool;

  constructor(curve: PoolCurve, deployed: V3Pool) {
    this.#curve = curve;
    this.#deployed = deployed;
  }

  /** @returns a reason if the order fits no range */
  rangeOf(
    pool: Pool,
    order: Pick<Swap, "side" | "qtyLots" | "limitTicks" | "flags">,
    expiryNs: Nanos,
  ): OrderRange | number {
    assert(pool.version === 3, "only V3 has ranges");
    const swap = this.#curve.swapOf(order);
    const limit = this.#curve.sqrtPriceAt(order.limitTicks);
    const ticks = rangeBeyond(pool, { ...swap, limit, slides: (order.flags & FlagBits.slide) !== 0 });
    if (typeof ticks === "string") return Reason[ticks];
    const end = sqrtPriceAtTick(swap.zeroForOne ? ticks.tickUpper : ticks.tickLower);
    if (this.#curve.midTicks([{ ...pool, sqrtPriceX96: end }]) > PRICE_TICKS_MAX) return Reason.invalidPrice;
    const position = rangePosition(ticks, swap);
    if (
      position.liquidity > LIQUIDITY_MAX ||
      [position.offered, position.crossed].some(({ amount0, amount1 }) => amount0 + amount1 < AMOUNT_MIN)
    )
      return Reason.invalidQty;
    return { ...position, expiryNs, isWithdrawing: false, end: undefined };
  }

  /** Applies an order's next transaction to the twin. */
  change(pool: Pool, order: RangeOrder): { readonly pool: Pool; readonly change: LiquidityChange } {
    assert(pool.version === 3, "only V3 has ranges");
    const { range } = order;
    const { tickLower, tickUpper, liquidity, isWithdrawing } = range;
    const amounts = positionAmounts(pool.sqrtPriceX96, range, isWithdrawing ? "down" : "up");
    // An order that has ended takes whatever its position holds: every mix of the tokens is within its limit.
    const least = !isWithdrawing ? range.deposit : range.end === undefined ? range.crossed : amounts;
    const isDone = covers(amounts, least) && (isWithdrawing || covers(least, amounts));
    const planned = {
      pool: this.#curve.hops[0],
      order: order.orderId,
      position: { tickLower, tickUpper, liquidity },
      offered: isWithdrawing ? undefined : range.offered,
      least,
    };
    range.isWithdrawing = false;
    if (!isDone) return { pool, change: { planned, moved: undefined } };
    if (isWithdrawing) this.open.delete(order);
    else this.open.add(order);
    const positions = Array.from(this.open, (each) => each.range);
    return {
      pool: withPositions({ ...pool, ticks: this.#deployed.ticks }, positions),
      change: { planned, moved: amounts },
    };
  }

  isCrossed(states: readonly Pool[], { range }: RangeOrder): boolean {
    const [pool] = this.#curve.poolsIn(states);
    return pool.version === 3 && covers(positionAmounts(pool.sqrtPriceX96, range, "down"), range.crossed);
  }

  /** Whole lots at their average price, rounded against the owner. Fees in the base token count at the pool's price. */
  conversionOf(
    pool: Pool,
    { side, range, limitTicks, qtyLots: orderLots }: RangeOrder,
    { moved, fees }: { readonly moved: TokenAmounts; readonly fees: TokenAmounts },
  ): Conversion {
    const [start, now, end, earned] = [range.deposit, moved, range.crossed, fees].map((each) =>
      this.#curve.sizeOf(each),
    );
    const feeTickLots = Math.max(0, earned.tickLots + earned.lots * this.#curve.midTicks([pool]));
    const qtyLots = Math.min(orderLots, Math.floor(orderLots * ((now.lots - start.lots) / (end.lots - start.lots))));
    if (qtyLots <= 0 || now.tickLots === start.tickLots)
      return { qtyLots: 0, priceTicks: limitTicks, earnedTickLots: Math.floor(feeTickLots) };
    const average = (now.tickLots - start.tickLots) / (start.lots - now.lots);
    const sign = side === Side.sell ? 1 : -1;
    const priceTicks = sign * Math.max(Math.floor(sign * average), sign * limitTicks);
    return {
      qtyLots,
      priceTicks,
      earnedTickLots: Math.floor(feeTickLots + Math.max(0, sign * (average - priceTicks)) * qtyLots),
    };
  }
}
