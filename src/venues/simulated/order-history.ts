import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import { OrderState } from "../../model/account-query.ts";
import { CommandWord } from "../../model/command.ts";
import { sideOf } from "../../model/order-flags.ts";
import { RecordKind } from "../../model/record.ts";
import { Reason } from "../../model/reason.ts";
import { ChargeWord, ReportWord, TradeWord } from "../../model/report.ts";
import { Side } from "../../model/side.ts";
import type { RememberedFill } from "./past-records.ts";
import { DoneOrders, PastFills } from "./past-records.ts";

const Kind = { ...RecordKind };
/** Ids of orders are int32, so an instrument and an id make one safe integer. */
const IDS = 2_147_483_648;

export interface RememberedOrder {
  readonly instrument: number;
  readonly orderId: number;
  readonly side: Side;
  priceTicks: Ticks;
  qtyLots: Lots;
  filledLots: Lots;
  /** Of the last replace that has changed it, and of the last that has come; 0 before that. */
  revision: number;
  lastRevision: number;
}

/** The total charged, and the time of the last charge; 0 if there was none. */
interface Charged {
  units: Units;
  atNs: Nanos;
}

/**
 * An account's order history, built from the venue's reports, so that the owner can query an order after losing its
 * answers.
 */
export class OrderHistory {
  readonly working = new Map<number, RememberedOrder>();
  readonly account: number;
  readonly #done = new DoneOrders();
  readonly #fills = new PastFills();
  readonly #positions: Lots[];
  /** By instrument: net non-trade charges. */
  readonly charged: readonly { readonly funding: Charged; readonly other: Charged }[];

  constructor(account: number, instruments: number) {
    this.account = account;
    this.#positions = Array.from({ length: instruments }, () => 0);
    this.charged = this.#positions.map(() => ({ funding: { units: 0, atNs: 0 }, other: { units: 0, atNs: 0 } }));
  }

  position(instrument: number): Lots {
    return this.#positions[instrument];
  }

  fillsSince(timeNs: Nanos): readonly RememberedFill[] {
    return this.#fills.since(timeNs);
  }

  /** @returns Infinity while the order works, and undefined if it is not known */
  endedNs(instrument: number, orderId: number): Nanos | undefined {
    const key = instrument * IDS + orderId;
    return this.working.has(key) ? Infinity : this.#done.get(key)?.endedNs;
  }

  stateOf(
    instrument: number,
    orderId: number,
  ): { readonly state: OrderState; readonly filledLots: Lots; readonly revision: number } {
    const key = instrument * IDS + orderId;
    const working = this.working.get(key);
    if (working !== undefined) return { ...working, state: OrderState.working };
    const done = this.#done.get(key);
    return done === undefined
      ? { state: OrderState.notFound, filledLots: 0, revision: 0 }
      : { ...done, state: OrderState.done };
  }

  /** A replace has come. @returns whether it is the first of its revision, and no later one has come before it */
  onReplace(words: Int32Array, at: number): boolean {
    const order = this.working.get(words[at + CommandWord.instrument] * IDS + words[at + CommandWord.orderId]);
    const revision = words[at + CommandWord.revision];
    if (order === undefined) return true;
    if (revision <= order.lastRevision) return false;
    order.lastRevision = revision;
    return true;
  }

  /** Receives each of the venue's reports, for any account. */
  onReport(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos): void {
    if (words[at] === Kind.trade) {
      this.#onTrade(words, doubles, at, nowNs, "taker");
      this.#onTrade(words, doubles, at, nowNs, "maker");
      return;
    }
    if (words[at + ReportWord.owner] !== this.account) return;
    const instrument = words[at + ReportWord.instrument];
    if (words[at] === Kind.charge) {
      const isFunding = words[at + ChargeWord.reason] === Reason.funding;
      const charged = this.charged[instrument][isFunding ? "funding" : "other"];
      charged.units += doubles[(at + ChargeWord.units) >> 1];
      charged.atNs = nowNs;
      return;
    }
    const key = instrument * IDS + words[at + ReportWord.orderId];
    const order = this.working.get(key);
    switch (words[at]) {
      case Kind.orderAccepted:
        this.working.set(key, {
          instrument,
          orderId: words[at + ReportWord.orderId],
          side: sideOf(words[at + ReportWord.flags]),
          priceTicks: words[at + ReportWord.priceTicks],
          qtyLots: words[at + ReportWord.qtyLots],
          filledLots: 0,
          revision: 0,
          lastRevision: 0,
        });
        break;
      case Kind.orderReplaced:
        if (order === undefined) break;
        order.priceTicks = words[at + ReportWord.priceTicks];
        order.qtyLots = words[at + ReportWord.qtyLots];
        order.revision = order.lastRevision;
        break;
      case Kind.orderCanceled:
      case Kind.orderExpired:
        // A partial cancel leaves the order working.
        if (order !== undefined && words[at + ReportWord.leavesLots] === 0) this.#finish(key, order, nowNs);
        break;
      default:
    }
  }

  #onTrade(words: Int32Array, doubles: Float64Array, at: number, nowNs: Nanos, role: "taker" | "maker"): void {
    const isMaker = role === "maker";
    if (words[at + (isMaker ? TradeWord.makerOwner : TradeWord.takerOwner)] !== this.account) return;
    const instrument = words[at + TradeWord.instrument];
    const orderId = words[at + (isMaker ? TradeWord.makerOrderId : TradeWord.takerOrderId)];
    const takerSide = sideOf(words[at + TradeWord.takerFlags]);
    const side = isMaker === (takerSide === Side.sell) ? Side.buy : Side.sell;
    const qtyLots = words[at + TradeWord.qtyLots];
    this.#positions[instrument] += side === Side.buy ? qtyLots : 0 - qtyLots;
    this.#fills.add({
      instrument,
      orderId,
      side,
      priceTicks: words[at + TradeWord.priceTicks],
      qtyLots,
      isMaker,
      tradeId: words[at + TradeWord.tradeId],
      feeUnits: doubles[(at + (isMaker ? TradeWord.makerFeeUnits : TradeWord.takerFeeUnits)) >> 1],
      timeNs: nowNs,
    });
    const order = this.working.get(instrument * IDS + orderId);
    if (order === undefined) return;
    order.filledLots += qtyLots;
    const leaves = words[at + (isMaker ? TradeWord.makerLeavesLots : TradeWord.takerLeavesLots)];
    if (leaves === 0) this.#finish(instrument * IDS + orderId, order, nowNs);
  }

  #finish(key: number, order: RememberedOrder, nowNs: Nanos): void {
    this.working.delete(key);
    this.#done.add(key, order, nowNs);
  }
}
