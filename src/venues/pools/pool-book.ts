import type { Pool } from "../../chain/uniswap/pool.ts";
import { assert } from "../../core/assert.ts";
import type { Units } from "../../core/units.ts";
import { writeCharge } from "../../market/book/report-writer.ts";
import { FEE_ACCOUNT } from "../../market/ledger.ts";
import type { Venue } from "../../market/venue.ts";
import type { SubmitOrder } from "../../model/command.ts";
import { writeOwnerCommand, writeSubmit } from "../../model/command.ts";
import type { Listed } from "../../model/listing.ts";
import { packFlags, sideOf, TimeInForce } from "../../model/order-flags.ts";
import { Reason } from "../../model/reason.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { ReportWord, TradeWord } from "../../model/report.ts";
import { oppositeOf, Side } from "../../model/side.ts";
import type { Execute } from "../simulated/order-flow.ts";
import type { RangeOrder, Swap } from "./mempool.ts";
import type { PoolTerms } from "./pool-curve.ts";
import { PoolCurve } from "./pool-curve.ts";
import type { Conversion } from "./range-orders.ts";

const MWEI_PER_ETHER = 1e12;

/**
 * Mirrors a pool in an order book and a ledger account. The book shows the curve and prints the mined swaps, so feeds,
 * desks and reports treat a pool like any other market.
 */
export class PoolBook {
  readonly curve: PoolCurve;
  readonly account: number;
  readonly #venue: Venue;
  readonly #listed: Listed;
  readonly #etherUnits: Units;
  readonly #execute: Execute;
  readonly #words = new Int32Array(RECORD_WORDS);
  readonly #doubles = new Float64Array(this.#words.buffer);
  #orders = 0;

  /** @param execute runs a command in the venue's book */
  constructor(venue: Venue, listed: Listed, terms: PoolTerms, execute: Execute) {
    const { ledger } = venue;
    this.curve = new PoolCurve(listed, terms);
    this.account = ledger.openAccount();
    this.#venue = venue;
    this.#listed = listed;
    this.#etherUnits = terms.etherUnits;
    this.#execute = execute;
    ledger.deposit(this.account, listed.baseAsset, terms.liquidityLots * listed.lotUnits);
    ledger.deposit(
      this.account,
      listed.quoteAsset,
      terms.liquidityLots * listed.instrument.referencePriceTicks * listed.tickLotUnits,
    );
  }

  /** The cost of gas in the quote asset. */
  gasUnits({ gas, priceMwei }: { readonly gas: number; readonly priceMwei: number }): Units {
    return Math.ceil((gas * priceMwei * this.#etherUnits) / MWEI_PER_ETHER);
  }

  /** Reserves a swap's input and gas. @returns false if the owner lacks them */
  reserve(swap: Swap): boolean {
    const { ledger } = this.#venue;
    const { baseAsset, quoteAsset } = this.#listed;
    const [base, quote] = this.#inputOf(swap);
    if (ledger.free(swap.owner, baseAsset) < base || ledger.free(swap.owner, quoteAsset) < quote + swap.gasUnits)
      return false;
    ledger.reserve(swap.owner, baseAsset, base);
    ledger.reserve(swap.owner, quoteAsset, quote + swap.gasUnits);
    this.#report(RecordKind.orderAccepted, swap, Reason.none);
    return true;
  }

  /** Ends an order without a trade. Its gas stays reserved until `charge`. */
  end(swap: Swap, reason: number | "expired"): void {
    this.#releaseInput(swap);
    this.#reportEnd(swap, reason);
  }

  /** Settles the gas of a transaction that did not trade. */
  charge(swap: Swap, gasUnits: Units): void {
    const units = this.#payGas(swap, gasUnits);
    if (units > 0) writeCharge(this.#venue.reports, { ...swap, units, reason: Reason.gas });
  }

  /** The same for an order that goes on, and keeps the rest of its reserve. */
  chargePart(order: Swap, gasUnits: Units): void {
    const reserved = Math.min(gasUnits, order.gasUnits);
    order.gasUnits -= reserved;
    this.charge({ ...order, gasUnits: reserved }, gasUnits);
  }

  /** Ends a range order. What it has converted is a maker's trade with the pool, whose fee is the gas less the earnings. */
  withdraw(order: RangeOrder, { qtyLots, priceTicks, earnedTickLots }: Conversion, gasUnits: Units): void {
    const { ledger, reports } = this.#venue;
    const { owner, side } = order;
    const earned = earnedTickLots * this.#listed.tickLotUnits;
    this.#clear();
    this.#releaseInput(order);
    this.#cover(this.#listed.quoteAsset, earned);
    ledger.transfer(this.account, owner, this.#listed.quoteAsset, earned);
    if (qtyLots > 0) {
      writeSubmit(this.#words, this.#doubles, 0, {
        ...order,
        qtyLots,
        priceTicks,
        flags: packFlags({ side, hidden: true }),
      });
      this.#run();
      const trades = this.#submit({
        qtyLots,
        priceTicks,
        flags: packFlags({ side: oppositeOf(side), timeInForce: TimeInForce.FOK }),
      });
      assert(trades.length === 1, "the ledger covers what a position has converted");
      const at = reports.append();
      reports.words.set(trades[0], at);
      reports.words[at + TradeWord.makerLeavesLots] = order.qtyLots - qtyLots;
      reports.doubles[(at + TradeWord.takerFeeUnits) >> 1] = earned;
      reports.doubles[(at + TradeWord.makerFeeUnits) >> 1] = this.#payGas(order, gasUnits) - earned;
    } else {
      this.charge(order, gasUnits);
      if (earned > 0) {
        writeCharge(reports, { ...order, owner: this.account, units: earned, reason: Reason.poolFees });
        writeCharge(reports, { ...order, units: -earned, reason: Reason.poolFees });
      }
    }
    if (qtyLots < order.qtyLots) this.#reportEnd(order, order.range.end ?? Reason.none, qtyLots);
  }

  /** Books a mined swap as trades at two neighbouring ticks that add up to its amount. The first has the gas as its fee. */
  fill(swap: Swap, { tickLots, gasUnits }: { readonly tickLots: number; readonly gasUnits: Units }): void {
    const { side, qtyLots } = swap;
    const { reports } = this.#venue;
    const dearLots = tickLots % qtyLots;
    const cheapTicks = (tickLots - dearLots) / qtyLots;
    this.#clear();
    this.#releaseInput(swap);
    const flags = packFlags({ side: oppositeOf(side), hidden: true });
    this.#submit({ flags, priceTicks: cheapTicks, qtyLots: qtyLots - dearLots });
    if (dearLots > 0) this.#submit({ flags, priceTicks: cheapTicks + 1, qtyLots: dearLots });
    writeSubmit(this.#words, this.#doubles, 0, {
      ...swap,
      flags: packFlags({ side, timeInForce: TimeInForce.FOK }),
      priceTicks: swap.limitTicks,
    });
    const trades = this.#run();
    assert(trades.length > 0, "the ledger covers a swap that the chain has executed");
    for (const trade of trades) {
      const at = reports.append();
      reports.words.set(trade, at);
      reports.words[at + TradeWord.takerFlags] = swap.flags;
      if (trade === trades[0]) reports.doubles[(at + TradeWord.takerFeeUnits) >> 1] = this.#payGas(swap, gasUnits);
    }
  }

  /** Replaces the book's levels with those of these states of all pools. */
  show(states: readonly Pool[]): void {
    this.#clear();
    for (const side of [Side.buy, Side.sell])
      for (const level of this.curve.levels(this.curve.poolsIn(states), side))
        this.#submit({ ...level, flags: packFlags({ side: oppositeOf(side), postOnly: true }) });
  }

  #clear(): void {
    writeOwnerCommand(this.#words, 0, {
      kind: RecordKind.cancelAllOrders,
      instrument: this.#listed.index,
      owner: this.account,
    });
    this.#run();
  }

  /** Sends an order of the pool's own account. @returns its trades */
  #submit(order: Pick<SubmitOrder, "flags" | "priceTicks" | "qtyLots">): Int32Array[] {
    const [base, quote] = this.#inputOf({ ...order, side: sideOf(order.flags), limitTicks: order.priceTicks });
    this.#cover(this.#listed.baseAsset, base);
    this.#cover(this.#listed.quoteAsset, quote);
    writeSubmit(this.#words, this.#doubles, 0, {
      ...order,
      instrument: this.#listed.index,
      owner: this.account,
      orderId: ++this.#orders,
    });
    return this.#run();
  }

  /** The pool trades the tokens of range orders on credit, since they stay in their owners' accounts until withdrawn. */
  #cover(asset: number, units: Units): void {
    const { ledger } = this.#venue;
    const lacking = units - ledger.free(this.account, asset);
    if (lacking > 0) ledger.grantCredit(this.account, asset, lacking);
  }

  /** Executes the prepared command and takes its reports back, since no trader sent it. @returns its trades */
  #run(): Int32Array[] {
    const { reports } = this.#venue;
    const first = reports.written;
    this.#execute(this.#words, this.#doubles);
    const trades: Int32Array[] = [];
    for (let number = first; number !== reports.written; number = (number + 1) | 0) {
      const at = reports.offsetOf(number);
      if (reports.words[at] === RecordKind.trade) trades.push(reports.words.slice(at, at + RECORD_WORDS));
    }
    reports.written = first;
    return trades;
  }

  #inputOf({
    side,
    qtyLots,
    limitTicks,
  }: Pick<Swap, "side" | "qtyLots" | "limitTicks">): readonly [base: Units, quote: Units] {
    const { lotUnits, tickLotUnits } = this.#listed;
    return side === Side.buy ? [0, qtyLots * limitTicks * tickLotUnits] : [qtyLots * lotUnits, 0];
  }

  #releaseInput(swap: Swap): void {
    const [base, quote] = this.#inputOf(swap);
    this.#venue.ledger.release(swap.owner, this.#listed.baseAsset, base);
    this.#venue.ledger.release(swap.owner, this.#listed.quoteAsset, quote);
  }

  /** @returns what was paid, which is less only if the gas exceeds both its reserve and the owner's free funds */
  #payGas({ owner, gasUnits }: Swap, units: Units): Units {
    const { ledger } = this.#venue;
    const { quoteAsset } = this.#listed;
    ledger.release(owner, quoteAsset, gasUnits);
    const paid = Math.min(units, ledger.free(owner, quoteAsset));
    ledger.transfer(owner, FEE_ACCOUNT, quoteAsset, paid);
    return paid;
  }

  #reportEnd(swap: Swap, reason: number | "expired", filledLots = 0): void {
    if (reason === "expired") this.#report(RecordKind.orderExpired, swap, Reason.none, filledLots);
    else this.#report(RecordKind.orderCanceled, swap, reason, filledLots);
  }

  #report(kind: number, swap: Swap, reason: number, filledLots = 0): void {
    const at = this.#venue.reports.append();
    const words = this.#venue.reports.words.fill(0, at, at + RECORD_WORDS);
    words[at] = kind;
    for (const field of ["instrument", "owner", "orderId", "flags"] as const)
      words[at + ReportWord[field]] = swap[field];
    words[at + ReportWord.qtyLots] = swap.qtyLots - filledLots;
    words[at + ReportWord.filledLots] = filledLots;
    words[at + ReportWord.priceTicks] = swap.limitTicks;
    words[at + ReportWord.leavesLots] = kind === RecordKind.orderAccepted ? swap.qtyLots : 0;
    // It never appears in the public book.
    words[at + ReportWord.venueOrderId] = -1;
    words[at + ReportWord.reason] = reason;
  }
}
