import { isDeepStrictEqual } from "node:util";
import type { ExchangeFill } from "./evidence.ts";
import { assume, PRICE_SLACK, QTY_SLACK } from "./evidence.ts";
import type { ExitChange, Exits } from "./steps.ts";
import { CASH, FEE_RATE, LOT, NOTIONAL_MIN, sideOf, totalQty } from "./steps.ts";
import type { Claim } from "./tape.ts";
import { Tape } from "./tape.ts";
import type { Parcel } from "./wanted-exits.ts";
import { areAlike, changed, changeExits, follow, isBare, stopOf } from "./wanted-exits.ts";

/** The exits that an entry brings: its own, and what `setExits` has said since. */
export interface Entry {
  exits?: Exits | undefined;
  changes?: ExitChange[];
}

/** A limit or stop order of the strategy's. */
export interface WantedOrder extends Entry {
  readonly tag: string | undefined;
  readonly sign: number;
  readonly price: number;
  readonly isStop: boolean;
  readonly reduceOnly: boolean;
  readonly expiresMs: number;
  qty: number;
  /** It may rightly have been refused, cut or canceled in this step. */
  isInDoubt: boolean;
}

/** What the user has asked to hold in one market. */
export class WantedPosition {
  readonly isSpot: boolean;
  readonly barMs: number;
  price: number;
  isSuspended = false;
  nowMs = 0;
  parcels: Parcel[] = [];
  orders: WantedOrder[] = [];
  entryPrice = 0;
  cashFlow = 0;
  tape = new Tape();
  /** The reasons of all trades so far. */
  reasons: string[] = [];

  constructor({ isSpot, barMs, price }: Pick<WantedPosition, "isSpot" | "barMs" | "price">) {
    this.isSpot = isSpot;
    this.barMs = barMs;
    this.price = price;
  }

  get sign(): number {
    return this.parcels.at(0)?.sign ?? 0;
  }

  get qty(): number {
    return totalQty(this.parcels);
  }

  /** The strategy's orders against the position. */
  get opposing(): WantedOrder[] {
    return this.orders.filter(({ sign }) => sign === -this.sign);
  }

  get stops(): { qty: number; price: number }[] {
    return this.parcels.flatMap((parcel) => {
      const price = stopOf(parcel);
      return price === undefined ? [] : { qty: parcel.qty, price };
    });
  }

  copy(tape: Tape): WantedPosition {
    return Object.assign(new WantedPosition(this), structuredClone(this), { tape });
  }

  /** An order of the strategy's trades: it reduces, adds or flips. */
  trade(sign: number, claim: Pick<Claim, "why" | "qty"> & Partial<Claim>, entry: Entry = {}): void {
    const fill = this.#take(sign, claim);
    // A thin book may fill less than the minimum. The desk keeps that as a position, which this model would take for dust.
    const opensCrumb =
      this.isSpot && sign > 0 && this.qty === 0 && fill.qty > 0 && fill.qty * fill.price < NOTIONAL_MIN;
    assume(!opensCrumb, "an entry fills more than dust");
    const closedQty = sign === this.sign ? 0 : Math.min(fill.qty, this.qty);
    if (closedQty > 0) this.#reduce(closedQty);
    if (fill.qty - closedQty > QTY_SLACK) this.#add(sign, { ...fill, qty: fill.qty - closedQty }, entry);
  }

  exit(parcel: Parcel, why: string, qty = parcel.qty): void {
    parcel.qty -= this.#take(-parcel.sign, { why, qty }).qty;
    this.#afterReduction();
  }

  setExits(change: ExitChange): void {
    const entries = this.orders.filter(({ sign, reduceOnly }) => !reduceOnly && sign !== -this.sign);
    assume(new Set(entries.map(({ sign }) => sign)).size <= 1, "exits are set for one side");
    for (const entry of entries) entry.changes = [...(entry.changes ?? []), change];
    for (const order of this.opposing) if (order.isStop && order.exits === undefined) this.#adopt(order);
    for (const parcel of this.parcels.splice(0)) {
      changeExits(parcel, change);
      if ("trail" in change) follow(parcel, this.price);
      this.#join(
        parcel,
        this.parcels.find((other) => areAlike(other, parcel)),
      );
    }
    for (const parcel of this.parcels) {
      follow(parcel, this.price);
    }
  }

  /** `setExits` is about the whole position, so a stop order that protects it becomes one of its exits. */
  #adopt(order: WantedOrder): void {
    assume(order.reduceOnly, "a stop order is clearly an exit");
    const { sign, entryPrice } = this;
    const qty = Math.min(order.qty, this.qty);
    const [{ sinceMs }] = this.parcels;
    this.orders = this.orders.filter((other) => other !== order);
    this.parcels.push({
      sign,
      qty,
      enteredQty: qty,
      entryPrice,
      sinceMs,
      exits: { stopPrice: order.price },
      targetsDone: 0,
    });
    this.#reduce(qty);
  }

  #take(sign: number, claim: Pick<Claim, "why" | "qty"> & Partial<Claim>): ExchangeFill {
    const fill = this.tape.take({ side: sideOf(sign), price: this.price, timeMs: this.nowMs, ...claim });
    if (fill.qty === 0) return fill;
    const paysInCoin = this.isSpot && sign > 0;
    this.cashFlow -= fill.qty * fill.price * (sign + (paysInCoin ? 0 : FEE_RATE));
    this.reasons.push(claim.why);
    return fill;
  }

  #add(sign: number, { qty, price, timeMs }: ExchangeFill, entry: Entry): void {
    assume(sign > 0 || !this.isSpot, "spot is never short");
    assume((this.qty + qty) * price < 0.45 * CASH, "the budget has room");
    const exits = (entry.changes ?? []).reduce<Exits>((all, change) => changed(all, change), entry.exits ?? {});
    const nearest = entry.exits === undefined ? this.#byStop().findLast((parcel) => !isBare(parcel)) : undefined;
    const host = nearest ?? this.parcels.find((parcel) => isDeepStrictEqual(parcel.exits, exits));
    if (entry.exits === undefined) this.#assumeRanked(this.parcels.length - 1);
    if (this.isSpot && this.qty > 0) {
      // The desk counts a fee in the coin in whole lots, so what it holds may weigh one lot less in the average.
      const shiftPerLot = (LOT * qty * Math.abs(price - this.entryPrice)) / (this.qty + qty) ** 2;
      assume(shiftPerLot < 0.8 * PRICE_SLACK, "rounding does not decide the average price");
    }
    this.entryPrice = (this.entryPrice * this.qty + price * qty) / (this.qty + qty);
    const sinceMs = this.parcels.at(0)?.sinceMs ?? timeMs - (timeMs % this.barMs);
    const parcel = this.#join({ sign, qty, enteredQty: qty, entryPrice: price, sinceMs, exits, targetsDone: 0 }, host);
    // A trail without a stop-loss starts from the fill, and so before the fee is taken.
    if (stopOf(parcel) === undefined) follow(parcel, this.price);
    // A fee in the coin is a reduction like any other.
    if (this.isSpot) this.#reduce(qty * FEE_RATE);
    const [payer] = this.#byStop();
    follow(parcel, this.price);
    // Between two fills a trail may overtake another stop, whose parcel then pays the rest of the fee.
    if (this.isSpot && this.tape.hasSeveralFills) assume(this.#byStop()[0] === payer, "one parcel pays the fee");
  }

  #join(parcel: Parcel, host: Parcel | undefined): Parcel {
    if (host === undefined) {
      this.parcels.push(parcel);
      return parcel;
    }
    host.entryPrice = (host.entryPrice * host.qty + parcel.entryPrice * parcel.qty) / (host.qty + parcel.qty);
    host.qty += parcel.qty;
    host.enteredQty += parcel.enteredQty;

    return host;
  }

  #reduce(qty: number): void {
    const isPartial = qty < this.qty - QTY_SLACK;
    let left = qty;
    for (const [rank, parcel] of this.#byStop().entries()) {
      if (isPartial && left > 0) this.#assumeRanked(rank + 1);
      const taken = Math.min(left, parcel.qty);
      parcel.qty -= taken;
      left -= taken;
    }
    // Fees leave parts of a lot here. The desk counts whole lots, so it may keep one where less than half is left.
    this.#afterReduction(LOT / 1_000);
  }

  #afterReduction(crumbQtyMin = LOT / 2): void {
    const { opposing } = this;
    assume(Math.abs(this.qty * this.price - NOTIONAL_MIN) > 2, "a rest is dust, or clearly not");
    const hasCrumb = this.parcels.some(({ qty }) => qty > crumbQtyMin && qty <= QTY_SLACK);
    const isDust = this.isSpot && this.qty * this.price < NOTIONAL_MIN;
    assume(!hasCrumb || isDust, "a parcel is gone, or clearly not");
    this.parcels = isDust ? [] : this.parcels.filter(({ qty }) => qty > QTY_SLACK);
    if (totalQty(opposing) > this.qty)
      for (const order of opposing) order.isInDoubt ||= this.isSpot || order.reduceOnly;
    if (this.qty > 0) return;
    this.entryPrice = 0;
    this.orders = this.orders.filter(({ reduceOnly }) => !reduceOnly);
  }

  /** Bare lots first, and the nearest stop last. */
  #byStop(): Parcel[] {
    return this.parcels.toSorted((a, b) => nearness(a) - nearness(b));
  }

  /** The rules do not choose between parcels that have the same stop. */
  #assumeRanked(rank: number): void {
    const sorted = this.#byStop();
    if (rank > 0 && rank < sorted.length)
      assume(nearness(sorted[rank]) - nearness(sorted[rank - 1]) > 0.1, "stops differ");
  }
}

function nearness(parcel: Parcel): number {
  const stop = stopOf(parcel);
  if (stop !== undefined) return parcel.sign * stop;
  return isBare(parcel) ? -2e6 : -1e6;
}
