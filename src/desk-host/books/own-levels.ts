import { type Lots, NS_PER_MILLISECOND, NS_PER_SECOND, type Nanos, type Ticks } from "../../core/units.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { isFinal, isSettled } from "../../desk/model/order-status.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import type { Side } from "../../model/side.ts";

/** A frame that is this much younger than an answer shows what that has told. It covers the error of the clocks. */
const MARGIN_NS = 250 * NS_PER_MILLISECOND;
/** A feed that lags by more is lost, so a quiet one has nothing left to show after this long. */
const LAG_NS_MAX = 5 * NS_PER_SECOND;

/** The desk's orders at one price. */
interface OwnLevel {
  readonly side: Side;
  readonly priceTicks: Ticks;
  readonly orders: Set<OrderRecord>;
  /** Until the feed has passed the last change, it may show any amount between these two. */
  leastLots: Lots;
  mostLots: Lots;
  changedNs: Nanos;
  /** What the others had there at the last look. */
  othersLots: Lots;
}

export interface PublicLevels {
  nowNs(): Nanos;
  /** The time that the feed's levels have reached. */
  readonly frameNs: Nanos;
  shownLots(side: Side, priceTicks: Ticks): Lots;
}

/**
 * Takes the desk's own orders out of one market's public levels. Feed and answers overtake each other, so for a moment
 * nobody knows whether a level includes an order. If the desk's own changes can explain what it shows, the others are taken
 * to have stayed. Otherwise all that may be the desk's is taken off, so that a maker never outbids itself.
 */
export class OwnLevels {
  readonly #feed: PublicLevels;
  readonly #bySide: readonly Map<Ticks, OwnLevel>[] = [new Map(), new Map()];

  constructor(feed: PublicLevels) {
    this.#feed = feed;
  }

  /** An order is about to leave, or something has happened to it. */
  onChange(order: OrderRecord): void {
    const priceTicks = restingTicksOf(order);
    if (priceTicks !== undefined) this.#add(order, priceTicks);
    if (order.replace !== undefined) this.#add(order, order.replace.limitTicks);
  }

  /** A replace has ended, which changes the level of the order's other price too. */
  onMoved(order: OrderRecord): void {
    for (const { orders, priceTicks } of this.#bySide[order.plan.side].values())
      if (orders.has(order)) this.#add(order, priceTicks);
    this.onChange(order);
  }

  /** At how many prices the feed may show an order of the desk's. */
  priceCount(side: Side): number {
    return this.#bySide[side].size;
  }

  othersLots(side: Side, priceTicks: Ticks, shownLots: Lots): Lots {
    const level = this.#bySide[side].get(priceTicks);
    if (level === undefined) return shownLots;
    this.#bound(level);
    const ownLots = shownLots - level.othersLots;
    const isExplained = ownLots >= level.leastLots && ownLots <= level.mostLots;
    if (!isExplained) level.othersLots = Math.max(0, shownLots - level.mostLots);
    return level.othersLots;
  }

  /** Drops the prices at which nothing of the desk's can show any more. */
  tidy(): void {
    for (const levels of this.#bySide)
      for (const level of levels.values()) {
        this.#bound(level);
        if (level.mostLots === 0) levels.delete(level.priceTicks);
      }
  }

  #add(order: OrderRecord, priceTicks: Ticks): void {
    const { side } = order.plan;
    let level = this.#bySide[side].get(priceTicks);
    if (level === undefined) {
      level = { side, priceTicks, orders: new Set(), leastLots: 0, mostLots: 0, changedNs: -Infinity, othersLots: 0 };
      this.#bySide[side].set(priceTicks, level);
    }
    const isUnsent = order.status === "initialized" || order.status === "submitted" || order.replace !== undefined;
    if (isUnsent && !level.orders.has(order)) this.othersLots(side, priceTicks, this.#feed.shownLots(side, priceTicks));
    level.orders.add(order);
    level.changedNs = this.#feed.nowNs();
    this.#bound(level);
  }

  #bound(level: OwnLevel): void {
    let sureLots = 0;
    let possibleLots = 0;
    for (const order of level.orders) {
      const lots = shownLotsOf(order, level.priceTicks);
      if (lots === 0) level.orders.delete(order);
      possibleLots += lots;
      if (isSettled(order) && !order.isUnwanted) sureLots += lots;
    }
    const { changedNs } = level;
    const isPassed = this.#feed.frameNs > changedNs + MARGIN_NS || this.#feed.nowNs() > changedNs + LAG_NS_MAX;
    level.leastLots = isPassed ? sureLots : Math.min(level.leastLots, sureLots);
    level.mostLots = isPassed ? possibleLots : Math.max(level.mostLots, possibleLots);
  }
}

/** Undefined for an order that never shows in the book. Of a stop, only its target does. */
function restingTicksOf({ plan, restsAtTicks }: OrderRecord): Ticks | undefined {
  if (plan.stop !== undefined) return plan.stop.targetTicks;
  return mayRest(plan) && plan.handling?.isHidden !== true ? (restsAtTicks ?? plan.limitTicks) : undefined;
}

function shownLotsOf(order: OrderRecord, priceTicks: Ticks): Lots {
  const { plan, replace, filledLots, status } = order;
  if (isFinal(status)) return 0;
  const presentLots = restingTicksOf(order) === priceTicks ? plan.qtyLots : 0;
  const comingLots = replace?.limitTicks === priceTicks ? replace.qtyLots : 0;
  const openLots = Math.max(0, presentLots - filledLots, comingLots - filledLots);
  return Math.min(openLots, plan.handling?.displayLots ?? Infinity);
}
