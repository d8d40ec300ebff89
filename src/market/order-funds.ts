import { CommandWord } from "../model/command.ts";
import { FlagBits, OrderType } from "../model/order-flags.ts";
import { TradingPhase } from "../model/phase.ts";
import { Reason } from "../model/reason.ts";
import { Side } from "../model/side.ts";
import { Admission, checkNotional, isOutside } from "./book/admission.ts";
import type { FastBook } from "./fast-book.ts";
import { ORDERS_MAX_DEFAULT } from "./fast-book.ts";
import type { OrderView } from "./order-book.ts";
import type { Settlement } from "./settlement.ts";

// Plain constants of this module: V8 folds them into the code, but reads imported ones at each use.
const { owner: OWNER, orderId: ORDER_ID, flags: FLAGS, priceTicks: PRICE_TICKS, qtyLots: QTY_LOTS } = CommandWord;
const { side: SIDE, reduceOnly: REDUCE_ONLY, typeShift: TYPE_SHIFT, typeMask: TYPE_MASK } = FlagBits;
const { none: NONE } = Reason;
const { market: MARKET, stop: STOP } = OrderType;
const { buy: BUY } = Side;

/**
 * Decides whether owners can pay for their orders in one instrument, and gives the reason for refusing unfunded ones.
 */
export class OrderFunds {
  declare private readonly book: FastBook;
  declare private readonly settlement: Settlement;
  declare private readonly admission: Admission;

  constructor(book: FastBook, settlement: Settlement) {
    this.book = book;
    this.settlement = settlement;
    this.admission = new Admission(book.rules);
  }

  /** Whether the owner has the funds for a new order. A stop order needs none until it triggers. */
  coversSubmit(words: Int32Array, at: number): boolean {
    const flags = words[at | FLAGS];
    const owner = words[at | OWNER];
    if (((flags >> TYPE_SHIFT) & TYPE_MASK) >= STOP) return true;
    return this.covers(flags, owner, words[at | PRICE_TICKS], this.lotsToMarket(flags, owner, words[at | QTY_LOTS]));
  }

  /** Whether the owner has the funds for an order that goes to the market with this quantity. */
  private covers(flags: number, owner: number, price: number, lots: number): boolean {
    const side = flags & SIDE;
    if (side === BUY && ((flags >> TYPE_SHIFT) & TYPE_MASK) === MARKET) {
      // In an auction its matches are unknown, so it needs funds for the worst case.
      if (this.book.phase === TradingPhase.auction)
        return (
          this.settlement.freeFor(side, owner) >= this.settlement.reserveOf(side, this.book.marketLimit(flags), lots)
        );
      return this.settlement.canTake(owner, this.book.costOfMarketOrder(owner, flags, lots), lots);
    }
    return this.settlement.freeFor(side, owner) >= this.settlement.reserveOf(side, price, lots);
  }

  /** Whether the owner has the funds for a replaced order, given what the order already reserves. */
  coversReplace(words: Int32Array, at: number): boolean {
    const order = this.book.peek(words[at | OWNER], words[at | ORDER_ID]);
    if (order === undefined || order.triggerTicks !== 0) return true;
    const { settlement } = this;
    const side = order.flags & SIDE;
    const leaves = words[at | QTY_LOTS] - order.filledLots;
    const lots = this.lotsToMarket(order.flags, order.owner, leaves);
    const reserved = settlement.reserveOf(side, order.priceTicks, order.leavesLots);
    const needed = settlement.reserveOf(side, words[at | PRICE_TICKS], lots);
    return needed - reserved <= settlement.freeFor(side, order.owner);
  }

  /** The part of an order that can trade or rest: the book reduces a reduce-only order to the position. */
  private lotsToMarket(flags: number, owner: number, lots: number): number {
    if ((flags & REDUCE_ONLY) === 0) return lots;
    const position = this.book.position(owner);
    return Math.min(lots, Math.max(0, (flags & SIDE) === BUY ? -position : position));
  }

  /** The reason for refusing an unfunded order. Errors of the order itself take precedence. */
  refusalOfSubmit(words: Int32Array, doubles: Float64Array, at: number, nowNs: number): number {
    const { book } = this;
    if (book.refusal !== NONE) return book.refusal;
    const reason = this.admission.check(words, doubles, at, nowNs);
    if (reason !== NONE) return reason;
    if (book.peek(words[at | OWNER], words[at | ORDER_ID]) !== undefined) return Reason.duplicateOrderId;
    if (book.orderCount >= (book.rules.ordersMax ?? ORDERS_MAX_DEFAULT)) return Reason.tooManyOrders;
    const type = (words[at | FLAGS] >> TYPE_SHIFT) & TYPE_MASK;
    if (type !== OrderType.limit) return Reason.insufficientFunds;
    return (
      checkNotional(book.rules, words[at | PRICE_TICKS], words[at | QTY_LOTS], words[at | FLAGS]) ||
      Reason.insufficientFunds
    );
  }

  /** As for a new order. The replaced order is a limit order. */
  refusalOfReplace(words: Int32Array, at: number): number {
    const { rules, refusal } = this.book;
    if (refusal !== NONE) return refusal;
    const qty = words[at | QTY_LOTS];
    const price = words[at | PRICE_TICKS];
    if (qty < rules.qtyLotsMin || qty > rules.qtyLotsMax) return Reason.invalidQty;
    if (isOutside(rules, price)) return Reason.invalidPrice;
    return checkNotional(rules, price, qty) || Reason.insufficientFunds;
  }

  /**
   * Checks the funds of a triggered stop order, after settling the earlier trades of the same command.
   * @returns a reason code
   */
  admitTriggered(order: OrderView): number {
    const { settlement } = this;
    settlement.book();
    const lots = this.lotsToMarket(order.flags, order.owner, order.leavesLots);
    if (!this.covers(order.flags, order.owner, order.priceTicks, lots)) return Reason.insufficientFunds;
    settlement.admitTriggered(order, lots);
    return NONE;
  }
}
