import { assert } from "../../../core/assert.ts";
import {
  type Lots,
  NS_PER_MILLISECOND,
  NS_PER_MINUTE,
  NS_PER_SECOND,
  type Nanos,
  type Ticks,
  type Units,
} from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import { type MarkoutSums, Markouts, type SignedFill } from "./markouts.ts";
import { RecentMids } from "./recent-mids.ts";
import { addToBlock, type BlockRules, type TimeBlocks } from "./time-blocks.ts";

/** The trade that fills a quote has often moved the mid already, so the spread is measured from a little earlier. */
const SPREAD_BEFORE_NS = 100 * NS_PER_MILLISECOND;
/** Binance USD-M judges an account's orders by periods of ten minutes, and counts those that it cancels within seconds. */
const PERIOD_NS = 10 * NS_PER_MINUTE;
const QUICK_CANCEL_NS = 5 * NS_PER_SECOND;

export interface MeteredFill extends SignedFill {
  readonly isPassive: boolean;
  /** In the account's currency; negative for a rebate. */
  readonly feeUnits: Units;
}

export type LotsRange = readonly [low: Lots, high: Lots, last: Lots];

const POSITIONS: BlockRules<LotsRange> = {
  blocksMax: 400,
  join: (a, b) => [Math.min(a[0], b[0]), Math.max(a[1], b[1]), b[2]],
};

/** Gains are in half ticks times lots. They are whole numbers, and add up to the cash plus the position at the mark. */
const NO_SUMS = {
  lots: 0,
  /** The last mid in half ticks, or the first price until there is one. */
  markHalfTicks: 0,
  passiveGain: 0,
  takingGain: 0,
  inventoryGain: 0,
  /** Of trades that are in the books, and that the meter has missed. */
  unmeasuredGain: 0,
  rebateUnits: 0,
  feeUnits: 0,
  fills: 0,
  passiveFills: 0,
  fillsWithoutMid: 0,
  passiveTickLots: 0,
  takingTickLots: 0,
  passiveLots: 0,
  quotedLots: 0,
  orders: 0,
  ordersPerSecondMax: 0,
  /** Of the period with the most orders. */
  busiestOrders: 0,
  busiestQuickCancels: 0,
  bothSidesNs: 0,
  unhedgedNs: 0,
  /** The position's size, summed over time. */
  heldLotNs: 0,
};

/** All that a meter has measured, as plain data. */
export interface MeterState {
  readonly startNs: Nanos;
  readonly endNs: Nanos;
  /** Its part in a rule of `agent.hedge`. */
  readonly leg?: "lead" | "hedge" | undefined;
  readonly sums: Readonly<typeof NO_SUMS>;
  readonly markouts: MarkoutSums;
  readonly positions: TimeBlocks<LotsRange>;
}

/** Measures a maker in one market, on any host. Its memory does not grow with the length of the run. */
export class MarketMeter {
  leg: MeterState["leg"];
  readonly #startNs: Nanos;
  readonly #sums: typeof NO_SUMS;
  readonly #positions: TimeBlocks<LotsRange>;
  readonly #mids = new RecentMids();
  readonly #markouts: Markouts;
  /** By side: the orders in the book, each with the time at which it entered. */
  readonly #resting = [new Map<unknown, Nanos>(), new Map<unknown, Nanos>()];
  #midHalfTicks = 0;
  #midNs = -Infinity;
  #countedNs: Nanos;
  #isUnhedged = false;
  #second = 0;
  #ordersInSecond = 0;
  #period = { number: 0, orders: 0, quickCancels: 0 };

  /** @param earlier the state that a restarted desk continues */
  constructor(nowNs: Nanos, earlier?: MeterState) {
    this.leg = earlier?.leg;
    this.#startNs = earlier?.startNs ?? nowNs;
    this.#countedNs = earlier?.endNs ?? nowNs;
    this.#sums = { ...NO_SUMS, ...earlier?.sums };
    this.#positions = earlier?.positions ?? { spanNs: NS_PER_SECOND / 8, values: [] };
    this.#markouts = new Markouts(this.#mids, this.#startNs, earlier?.markouts);
  }

  /** @param halfTicks bid plus ask; 0 while there is no mid */
  onMid(timeNs: Nanos, halfTicks: number): void {
    if (halfTicks === this.#midHalfTicks) return;
    this.#midHalfTicks = halfTicks;
    this.#midNs = Math.max(this.#midNs, timeNs);
    this.#markouts.settle(this.#midNs);
    this.#mids.add(this.#midNs, halfTicks);
    if (halfTicks === 0) return;
    const sums = this.#sums;
    sums.inventoryGain += sums.lots * (halfTicks - sums.markHalfTicks);
    sums.markHalfTicks = halfTicks;
  }

  /** The fill's lots are inventory from the mid that its spread is measured against, or from its price if there was no mid. */
  onFill(nowNs: Nanos, fill: MeteredFill): void {
    const { timeNs, lots, priceTicks, isPassive, feeUnits } = fill;
    assert(Number.isInteger(feeUnits), "fees are whole units");
    const sums = this.#sums;
    const midHalfTicks = this.#mids.before(timeNs - SPREAD_BEFORE_NS);
    const fromHalfTicks = midHalfTicks || 2 * priceTicks;
    this.#notePosition(nowNs);
    this.#take(nowNs, lots, fromHalfTicks);
    sums[isPassive ? "passiveGain" : "takingGain"] += lots * (fromHalfTicks - 2 * priceTicks);
    sums[isPassive ? "passiveTickLots" : "takingTickLots"] += Math.abs(lots) * priceTicks;
    sums[feeUnits < 0 ? "rebateUnits" : "feeUnits"] += Math.abs(feeUnits);
    sums.fills++;
    if (midHalfTicks === 0) sums.fillsWithoutMid++;
    if (!isPassive) return;
    sums.passiveFills++;
    sums.passiveLots += Math.abs(lots);
    this.#markouts.settle(timeNs);
    this.#markouts.add(fill);
  }

  /** Lots come or go without a fill, as holdings at the start and fees in the coin do. They are inventory from that price. */
  hold(nowNs: Nanos, lots: Lots, priceTicks: Ticks): void {
    this.#take(nowNs, lots, 2 * priceTicks);
  }

  /**
   * Takes the position of the books, if they have changed without the meter, as between its last save and a crash.
   * @param cashTickLots what all trades have brought, less what they have cost
   */
  catchUp(nowNs: Nanos, books: { lots: Lots; cashTickLots: bigint; priceTicks: Ticks }): void {
    const sums = this.#sums;
    if (books.lots !== sums.lots) this.#take(nowNs, books.lots - sums.lots, sums.markHalfTicks || 2 * books.priceTicks);
    const bookedGain = Number(2n * books.cashTickLots + BigInt(books.lots) * BigInt(sums.markHalfTicks));
    sums.unmeasuredGain = bookedGain - sums.passiveGain - sums.takingGain - sums.inventoryGain;
  }

  /** A new order or a replace leaves. */
  onOrder(nowNs: Nanos): void {
    const second = Math.floor(nowNs / NS_PER_SECOND);
    this.#ordersInSecond = second === this.#second ? this.#ordersInSecond + 1 : 1;
    this.#second = second;
    this.#sums.orders++;
    this.#sums.ordersPerSecondMax = Math.max(this.#sums.ordersPerSecondMax, this.#ordersInSecond);
    this.#countInPeriod(nowNs, "orders");
  }

  /** A limit order has entered the book, or has been replaced. @param order anything that tells it from the others */
  onResting(nowNs: Nanos, order: unknown, side: Side, lots: Lots): void {
    this.#countTime(nowNs);
    this.#resting[side].set(order, nowNs);
    this.#sums.quotedLots += lots;
  }

  /** A moved quote counts as canceled and placed anew, which is the worst that an exchange can make of it. */
  onMoved(nowNs: Nanos, order: unknown, side: Side, lots: Lots): void {
    this.onCanceled(nowNs, order);
    this.onResting(nowNs, order, side, lots);
  }

  /** In place of `onEnded`, for an order that was canceled. */
  onCanceled(nowNs: Nanos, order: unknown): void {
    const sinceNs = this.#resting[Side.buy].get(order) ?? this.#resting[Side.sell].get(order) ?? -Infinity;
    if (nowNs - sinceNs < QUICK_CANCEL_NS) this.#countInPeriod(nowNs, "quickCancels");
    this.onEnded(nowNs, order);
  }

  onEnded(nowNs: Nanos, order: unknown): void {
    this.#countTime(nowNs);
    for (const orders of this.#resting) orders.delete(order);
  }

  /** Of a pair's lead: whether the legs differ by enough for an order. */
  setUnhedged(nowNs: Nanos, isUnhedged: boolean): void {
    this.#countTime(nowNs);
    this.#isUnhedged = isUnhedged;
  }

  /** It is valid until the next event. */
  stateAt(nowNs: Nanos): MeterState {
    this.#countTime(nowNs);
    this.#markouts.settle(nowNs);
    return {
      startNs: this.#startNs,
      endNs: this.#countedNs,
      leg: this.leg,
      sums: this.#sums,
      markouts: this.#markouts.sums,
      positions: this.#positions,
    };
  }

  #countInPeriod(nowNs: Nanos, what: "orders" | "quickCancels"): void {
    const number = Math.floor((nowNs - this.#startNs) / PERIOD_NS);
    if (number !== this.#period.number) this.#period = { number, orders: 0, quickCancels: 0 };
    this.#period[what]++;
    if (this.#period.orders < this.#sums.busiestOrders) return;
    this.#sums.busiestOrders = this.#period.orders;
    this.#sums.busiestQuickCancels = this.#period.quickCancels;
  }

  #take(nowNs: Nanos, lots: Lots, fromHalfTicks: number): void {
    const sums = this.#sums;
    this.#countTime(nowNs);
    sums.markHalfTicks ||= fromHalfTicks;
    sums.inventoryGain += lots * (sums.markHalfTicks - fromHalfTicks);
    sums.lots += lots;
    this.#notePosition(nowNs);
  }

  #notePosition(nowNs: Nanos): void {
    const { lots } = this.#sums;
    addToBlock(this.#positions, Math.max(nowNs, this.#countedNs) - this.#startNs, [lots, lots, lots], POSITIONS);
  }

  #countTime(nowNs: Nanos): void {
    const passedNs = nowNs - this.#countedNs;
    if (passedNs <= 0) return;
    const sums = this.#sums;
    this.#countedNs = nowNs;
    sums.heldLotNs += Math.abs(sums.lots) * passedNs;
    if (this.#resting[Side.buy].size > 0 && this.#resting[Side.sell].size > 0) sums.bothSidesNs += passedNs;
    if (this.#isUnhedged) sums.unhedgedNs += passedNs;
  }
}
