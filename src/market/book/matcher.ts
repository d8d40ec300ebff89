import { ADDRESS_BITS } from "../../core/address.ts";
import { INT32_MAX } from "../../core/units.ts";
import * as orderFlags from "../../model/order-flags.ts";
import { Reason } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import type { BookRules } from "../order-book.ts";
import type { BookSide } from "./book-side.ts";
import type { BookMemory } from "./book-memory.ts";
import { LevelWord, OrderWord, visibleLotsOf } from "./book-memory.ts";
import { bandTicks } from "./admission.ts";
import { FillTrial } from "./fill-trial.ts";
import type { LiveOrders } from "./live-orders.ts";
import type { OwnerTable } from "./owner-table.ts";
import { NO_KEY } from "./price-ladder.ts";
import type { ReportWriter } from "./report-writer.ts";

const ADDRESS = ADDRESS_BITS;
const Order = OrderWord;
const Level = LevelWord;
const { FlagBits: Flag, SelfTradePrevention: Prevention, OrderType, TimeInForce } = orderFlags;
const { orderTypeOf, selfTradePreventionOf, timeInForceOf } = orderFlags;
const NONE = NO_KEY;

export interface MatcherParts {
  readonly rules: BookRules;
  readonly memory: BookMemory;
  readonly live: LiveOrders;
  readonly out: ReportWriter;
  readonly bids: BookSide;
  readonly asks: BookSide;
}

/** Matches an incoming order with the other side, by price, then visible before hidden, then time. */
export class Matcher {
  /** Price of the last trade; 0 before the first. */
  lastPriceTicks = 0;
  /** The range of prices traded since stops last ran. */
  tradedLowTicks = INT32_MAX;
  tradedHighTicks = 0;
  /** The price band's reference where it is not the last trade's price; 0 where it is. */
  private bandReferenceTicks = 0;
  /**
   * The band's edges and the reference for which they were computed. Cached, because prices are checked more often
   * than the reference changes.
   */
  private bandedTicks = 0;
  bandLowTicks = -INT32_MAX;
  bandHighTicks = INT32_MAX;
  declare private readonly rules: BookRules;
  declare private readonly memory: BookMemory;
  declare private readonly live: LiveOrders;
  declare private readonly owners: OwnerTable;
  declare private readonly out: ReportWriter;
  /** By the side of an incoming order: an index, because the processor could not predict a branch. */
  declare private readonly opposites: readonly BookSide[];
  declare private readonly trial: FillTrial;

  constructor(parts: MatcherParts) {
    this.rules = parts.rules;
    this.memory = parts.memory;
    this.live = parts.live;
    this.owners = parts.live.owners;
    this.out = parts.out;
    this.opposites = [parts.asks, parts.bids];
    this.trial = new FillTrial(this.memory, this.owners, this);
  }

  /** Whether a limit price is further from the reference price than the band allows. */
  isOutsideBand(priceTicks: number): boolean {
    if (this.rules.bandMillionths === 0) return false;
    const reference = this.bandReferenceTicks || this.referenceTicks();
    if (reference !== this.bandedTicks) this.moveBand(reference);
    return priceTicks < this.bandLowTicks || priceTicks > this.bandHighTicks;
  }

  /** Sets the reference of the price band; 0 for the last trade's price. */
  setBandReference(priceTicks: number): void {
    this.bandReferenceTicks = priceTicks;
    if (priceTicks !== 0) this.moveBand(priceTicks);
  }

  private moveBand(referenceTicks: number): void {
    const band = bandTicks(this.rules, referenceTicks);
    this.bandedTicks = referenceTicks;
    this.bandLowTicks = referenceTicks - band;
    this.bandHighTicks = Math.min(INT32_MAX, referenceTicks + band);
  }

  /** Lots by which a reduce-only order with these flags may still reduce its owner's position. */
  reducible(flags: number, owner: number): number {
    const position = this.owners.position(owner);
    return Math.max(0, (flags & Flag.side) === Side.buy ? -position : position);
  }

  /**
   * Executes an order that is in no queue and reports everything except its resting.
   * @returns true when a remainder must rest in the book
   */
  execute(taker: number): boolean {
    const words = this.memory.words;
    const flags = words[taker | Order.flags];
    const opposite = this.opposites[flags & Flag.side];
    const isLimit = orderTypeOf(flags) === OrderType.limit;
    const isCut = (flags & Flag.reduceOnly) !== 0 && this.capToPosition(taker, flags);
    const limitKey = opposite.keyOf(isLimit ? words[taker | Order.priceTicks] : this.marketLimit(flags));
    const timeInForce = timeInForceOf(flags);
    const tradesBefore = this.out.trades;
    if (timeInForce === TimeInForce.FOK && (isCut || !this.trial.fills(taker, opposite, limitKey))) {
      this.cancelRest(taker, Reason.fokNotFillable);
      return false;
    }
    if (opposite.ladder.bestKey <= limitKey) this.match(taker, flags, opposite, limitKey);
    if (words[taker | Order.leavesLots] === 0) return false;
    if (!isLimit) {
      this.cancelRest(taker, this.out.trades === tradesBefore ? Reason.noLiquidity : Reason.marketRemainder);
      return false;
    }
    if (timeInForce === TimeInForce.IOC) {
      this.cancelRest(taker, Reason.iocRemainder);
      return false;
    }
    return true;
  }

  /** Trades while the order has lots left and the best key is within its limit, which NO_KEY never is. */
  private match(takerAt: number, flags: number, opposite: BookSide, limitKey: number): void {
    const taker = takerAt & ADDRESS;
    const words = this.memory.words;
    const owner = words[taker + Order.owner];
    const prevention = selfTradePreventionOf(flags);
    while (words[taker + Order.leavesLots] > 0 && opposite.ladder.bestKey <= limitKey) {
      const maker = opposite.firstOrder() & ADDRESS;
      const makerOwner = words[maker + Order.owner];
      if (prevention !== Prevention.none && this.areOne(makerOwner, owner)) {
        this.preventSelfTrade(taker, maker, opposite, prevention);
        continue;
      }
      const wanted = words[taker + Order.leavesLots];
      const makerLeaves = words[maker + Order.leavesLots];
      const isPlain = ((words[maker + Order.flags] & Flag.reduceOnly) | words[maker + Order.extra]) === 0;
      const qty = Math.min(wanted, isPlain ? makerLeaves : this.offeredBy(maker, owner));
      if (qty === 0) {
        this.cancelMaker(maker, opposite, Reason.reduceOnlyWouldIncrease);
        continue;
      }
      const price = words[maker + Order.priceTicks];
      words[taker + Order.leavesLots] = wanted - qty;
      words[taker + Order.filledLots] += qty;
      words[maker + Order.leavesLots] = makerLeaves - qty;
      words[maker + Order.filledLots] += qty;
      const bought = Math.imul(qty, 2 * opposite.side - 1);
      this.owners.move(owner, bought);
      this.owners.move(makerOwner, 0 - bought);
      this.lastPriceTicks = price;
      if (price < this.tradedLowTicks) this.tradedLowTicks = price;
      if (price > this.tradedHighTicks) this.tradedHighTicks = price;
      opposite.execute(maker, qty, this.out.trade(taker, maker, price, qty));
      if (makerLeaves === qty) this.live.forget(maker);
    }
  }

  /** The most that a resting order gives in one trade. */
  private offeredBy(maker: number, takerOwner: number): number {
    const words = this.memory.words;
    const flags = words[maker | Order.flags];
    const shown = (flags & Flag.hidden) === 0 ? visibleLotsOf(words, maker) : words[maker | Order.leavesLots];
    if ((flags & Flag.reduceOnly) === 0) return shown;
    const owner = words[maker | Order.owner];
    const reducible = this.reducible(flags, owner);
    // A self-trade does not use up the position. In pieces of the position's size, it could take billions of trades.
    if (reducible > 0 && owner === takerOwner) return shown;
    return Math.min(shown, reducible) | 0;
  }

  /** Reduces a reduce-only order to its owner's position. @returns whether it was larger */
  private capToPosition(taker: number, flags: number): boolean {
    const words = this.memory.words;
    const cap = this.reducible(flags, words[taker | Order.owner]);
    const excess = words[taker | Order.leavesLots] - cap;
    if (excess <= 0) return false;
    words[taker | Order.leavesLots] = cap;
    this.out.order(RecordKind.orderCanceled, taker, excess, cap, Reason.reduceOnlyWouldIncrease);
    return true;
  }

  private preventSelfTrade(taker: number, maker: number, opposite: BookSide, prevention: number): void {
    const words = this.memory.words;
    if (prevention === Prevention.cancelTaker) {
      this.cancelRest(taker, Reason.selfTradeTaker);
      return;
    }
    if (prevention !== Prevention.decrement) {
      this.cancelMaker(maker, opposite, Reason.selfTradeMaker);
      if (prevention === Prevention.cancelBoth) this.cancelRest(taker, Reason.selfTradeTaker);
      return;
    }
    const takerLeaves = words[taker | Order.leavesLots];
    const makerLeaves = words[maker | Order.leavesLots];
    const overlap = Math.min(takerLeaves, makerLeaves);
    if (overlap === makerLeaves) {
      this.cancelMaker(maker, opposite, Reason.selfTradeDecrement);
    } else {
      opposite.reduce(maker, makerLeaves - overlap);
      this.out.order(RecordKind.orderCanceled, maker, overlap, makerLeaves - overlap, Reason.selfTradeDecrement);
    }
    words[taker | Order.leavesLots] = takerLeaves - overlap;
    this.out.order(RecordKind.orderCanceled, taker, overlap, takerLeaves - overlap, Reason.selfTradeDecrement);
  }

  private cancelMaker(maker: number, opposite: BookSide, reason: number): void {
    const leaves = this.memory.words[maker | Order.leavesLots];
    opposite.takeOut(maker);
    this.out.order(RecordKind.orderCanceled, maker, leaves, 0, reason);
    this.live.forget(maker);
  }

  /** Cancels the remainder of the incoming order. */
  private cancelRest(taker: number, reason: number): void {
    const words = this.memory.words;
    const leaves = words[taker | Order.leavesLots];
    words[taker | Order.leavesLots] = 0;
    this.out.order(RecordKind.orderCanceled, taker, leaves, 0, reason);
  }

  /**
   * Upper bound of what a market order of `owner` could pay, in tick-lots, from a walk through the orders that it
   * would match. Reduce-only makers may or may not trade, so the quantity that the other makers leave open is priced
   * at the worst of all prices. Without reduce-only makers and self-trade prevention, the bound is exact.
   */
  costOf(owner: number, flags: number, qtyLots: number): number {
    const words = this.memory.words;
    const opposite = this.opposites[flags & Flag.side];
    const limitKey = opposite.keyOf(this.marketLimit(flags));
    const prevention = selfTradePreventionOf(flags);
    const ladder = opposite.ladder;
    let open = qtyLots;
    let bought = 0;
    let cost = 0;
    let unsure = 0;
    let unsurePrice = 0;
    for (let key = ladder.bestKey; open > 0 && key <= limitKey && key !== NONE; key = ladder.nextKey(key)) {
      const level = ladder.find(key);
      const price = opposite.keyOf(key);
      for (let queue = level; open > 0 && queue !== 0; queue = queue === level ? words[level | Level.hidden] : 0) {
        for (let order = words[queue]; open > 0 && order !== queue; order = words[order]) {
          const leaves = words[order | Order.leavesLots];
          if (prevention !== Prevention.none && this.areOne(words[order | Order.owner], owner)) {
            if (prevention === Prevention.cancelMaker) continue;
            open = prevention === Prevention.decrement ? open - Math.min(open, leaves) : 0;
          } else if ((words[order | Order.flags] & Flag.reduceOnly) !== 0) {
            unsure += leaves;
            unsurePrice = price;
          } else {
            const lots = Math.min(open, leaves);
            cost += price * lots;
            bought += lots;
            open -= lots;
          }
        }
      }
    }
    return cost + Math.min(qtyLots - bought, unsure) * unsurePrice;
  }

  /** Whether self-trade prevention treats the two owners as one. */
  areOne(owner: number, other: number): boolean {
    return owner === other || this.rules.groups?.areOne(owner, other) === true;
  }

  /** The worst price at which a market order may trade: the band's edge, or the instrument's limit. */
  marketLimit(flags: number): number {
    const { priceTicksMin, priceTicksMax, bandMillionths } = this.rules;
    if (bandMillionths === 0) return priceTicksMin ^ ((priceTicksMin ^ priceTicksMax) & ((flags & Flag.side) - 1));
    const reference = this.bandReferenceTicks || this.referenceTicks();
    const band = bandTicks(this.rules, reference);
    if ((flags & Flag.side) === Side.buy) return Math.min(priceTicksMax, reference + band);
    return Math.max(priceTicksMin, reference - band);
  }

  /** The last trade's price, or the instrument's reference before the first; 0 where there is neither. */
  referenceTicks(): number {
    return this.lastPriceTicks > 0 ? this.lastPriceTicks : this.rules.referencePriceTicks;
  }
}
