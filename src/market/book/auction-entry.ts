import { CommandWord } from "../../model/command.ts";
import {
  FlagBits,
  isPriced,
  isStop,
  OrderType,
  orderTypeOf,
  TimeInForce,
  timeInForceOf,
} from "../../model/order-flags.ts";
import { Reason } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import type { BookRules } from "../order-book.ts";
import type { Admission } from "./admission.ts";
import { checkNotional } from "./admission.ts";
import type { BookMemory } from "./book-memory.ts";
import { OrderWord } from "./book-memory.ts";
import type { CallAuction } from "./auction.ts";
import type { LiveOrders } from "./live-orders.ts";
import type { Matcher } from "./matcher.ts";
import type { ReportWriter } from "./report-writer.ts";
import { Side } from "../../model/side.ts";
import type { TriggerQueue } from "./trigger-queue.ts";

const Command = { ...CommandWord };
const Order = { ...OrderWord };
const Why = { ...Reason };
const {
  timeInForceShift: TIME_SHIFT,
  timeInForceMask: TIME_MASK,
  typeShift: TYPE_SHIFT,
  typeMask: TYPE_MASK,
} = FlagBits;
const NOT_LIMIT_IOC = ~((TIME_MASK << TIME_SHIFT) | (TYPE_MASK << TYPE_SHIFT));

export interface CallEntryParts {
  readonly rules: BookRules;
  readonly ordersMax: number;
  readonly admission: Admission;
  readonly memory: BookMemory;
  readonly live: LiveOrders;
  readonly buyStops: TriggerQueue;
  readonly sellStops: TriggerQueue;
  readonly matcher: Matcher;
  readonly out: ReportWriter;
  readonly call: CallAuction;
}

/** Accepts new orders while there is no continuous trading: in an auction, and while trading is halted or closed. */
export class CallEntry {
  declare private readonly parts: CallEntryParts;

  constructor(parts: CallEntryParts) {
    this.parts = parts;
  }

  submit(words: Int32Array, doubles: Float64Array, at: number, nowNs: number): void {
    const { admission, live, out, memory, call } = this.parts;
    const asked = words[at | Command.flags];
    const owner = words[at | Command.owner];
    const qty = words[at | Command.qtyLots];
    let reason: number = call.refusal;
    if (reason === Why.none) reason = admission.check(words, doubles, at, nowNs);
    if (reason === Why.none && live.owners.find(owner, words[at | Command.orderId]) !== 0)
      reason = Why.duplicateOrderId;
    const price = reason === Why.none ? this.priceOf(asked, words[at | Command.priceTicks]) : 0;
    if (reason === Why.none) reason = this.checkAgainstBook(asked, price, qty);
    if (reason !== Why.none) {
      out.refuse(words, at, reason);
      return;
    }
    live.admit(owner);
    const order = live.create(words, at, price);
    const isMarket = orderTypeOf(asked) === OrderType.market;
    if (isMarket) memory.words[order | Order.flags] = asLimit(asked);
    live.addExtra(order, {
      triggerTicks: isStop(asked) ? words[at | Command.triggerTicks] : 0,
      expireTimeNs: admission.expiryOf(asked, doubles[(at | Command.expireTimeNs) >> 1], nowNs),
      displayLots: words[at | Command.displayLots],
    });
    out.order(RecordKind.orderAccepted, order, qty, qty, isMarket ? Why.marketPriced : Why.none);
    live.remember(order);
    if (isStop(asked)) this.stops(asked).add(order);
    else call.hold(order);
  }

  /** Enters a triggered stop order into the auction; sets a market order's price and flags. */
  convertTriggered(order: number): void {
    const { words } = this.parts.memory;
    const flags = words[order | Order.flags];
    if (orderTypeOf(flags) !== OrderType.market || refusesInCall(flags)) return;
    words[order | Order.priceTicks] = this.parts.matcher.marketLimit(flags);
    words[order | Order.flags] = asLimit(flags);
  }

  /** Why a triggered order cannot take part. */
  checkTriggered(order: number): number {
    const { memory, rules } = this.parts;
    const { words } = memory;
    if (refusesInCall(words[order | Order.flags])) return Why.notInAuction;
    return checkNotional(rules, words[order | Order.priceTicks], words[order | Order.leavesLots]);
  }

  private priceOf(flags: number, asked: number): number {
    if (orderTypeOf(flags) === OrderType.market) return this.parts.matcher.marketLimit(flags);
    return isPriced(flags) ? asked : 0;
  }

  private checkAgainstBook(flags: number, price: number, qty: number): number {
    const { live, ordersMax, rules, matcher } = this.parts;
    if (live.count >= ordersMax) return Why.tooManyOrders;
    if (price !== 0) {
      const reason = checkNotional(rules, price, qty, flags);
      if (reason !== Why.none) return reason;
      if (!isStop(flags) && matcher.isOutsideBand(price)) return Why.priceBand;
    }
    return !isStop(flags) && refusesInCall(flags) ? Why.notInAuction : Why.none;
  }

  private stops(flags: number): TriggerQueue {
    return (flags & FlagBits.side) === Side.buy ? this.parts.buyStops : this.parts.sellStops;
  }
}

/** Order types refused in auctions: what they may trade depends on the price, and the price on what they trade. */
function refusesInCall(flags: number): boolean {
  return (flags & FlagBits.reduceOnly) !== 0 || timeInForceOf(flags) === TimeInForce.FOK;
}

/** A market order's flags in an auction: those of a limit order that expires with the auction. */
function asLimit(flags: number): number {
  return (flags & NOT_LIMIT_IOC) | (TimeInForce.IOC << TIME_SHIFT) | (OrderType.limit << TYPE_SHIFT);
}
