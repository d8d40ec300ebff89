// What a strategy's calls are to do to its positions.
import { assume } from "./evidence.ts";
import { assumeAtRest } from "./market-events.ts";
import type { Call, CallStep, ExitChange, Order } from "./steps.ts";
import { CASH, fractionOf, msOf, NOTIONAL_MIN, totalQty } from "./steps.ts";
import { targetsOf } from "./wanted-exits.ts";
import type { Entry, WantedPosition } from "./wanted-position.ts";

export type Positions = Readonly<Record<string, WantedPosition>>;

interface MarketOrder {
  readonly position: WantedPosition;
  readonly sign: number;
  readonly claim: Parameters<WantedPosition["trade"]>[1];
  readonly entry: Entry;
}

/** A size in money may count the fee and the spread, or not. */
const SIZE_SLACK = 0.003;

/** The calls of one close. */
export class WantedCalls {
  /** The alerts that must say why something has not come true. */
  readonly alerts = new Set<string>();
  readonly #positions: Positions;
  readonly #step: CallStep;
  readonly #equity: number;
  /** Market orders trade after the handler, which may still set their exits. */
  readonly #coming: MarketOrder[] = [];

  constructor(positions: Positions, step: CallStep) {
    this.#positions = positions;
    this.#step = step;
    this.#equity = Object.values(positions).reduce(
      (sum, { cashFlow, sign, qty, price }) => sum + cashFlow + sign * qty * price,
      CASH,
    );
  }

  make(): this {
    for (const call of this.#step.calls) this.#call(call);
    for (const { position, sign, claim, entry } of this.#coming) {
      if (entry.changes !== undefined) assumeAtRest(position);
      position.trade(sign, claim, entry);
    }
    return this;
  }

  #call(call: Call): void {
    assume(call[0] !== "cancelMarketOrders", "only an interruption cancels market orders");
    if (call[0] === "target") {
      for (const [symbol, position] of Object.entries(this.#positions)) this.#target(position, call[1][symbol] ?? 0);
      return;
    }
    const position = this.#positions[call[1]];
    if (call[0] === "close") this.#reduce(position, "close", position.qty * (call[2]?.share ?? 1));
    else if (call[0] === "cancel") position.orders = position.orders.filter(({ tag }) => tag !== call[2]);
    else if (call[0] === "setExits") this.#setExits(position, call[2]);
    else this.#order(position, call[0], call[2]);
  }

  #target(position: WantedPosition, weight: number): void {
    assume(
      position.orders.every(({ isStop, reduceOnly }) => isStop || reduceOnly),
      "no limit order counts towards the target",
    );
    const sign = Math.sign(weight);
    if (sign !== position.sign) this.#reduce(position, "target", position.qty);
    if (weight === 0) return;
    const wantedQty = (Math.abs(weight) * this.#equity) / position.price;
    const qty = Math.abs(wantedQty - position.qty);
    const slack = SIZE_SLACK * wantedQty;
    assume(qty * position.price > 4 * NOTIONAL_MIN, "an adjustment is worth an order");
    if (wantedQty < position.qty) this.#reduce(position, "target", qty, slack);
    else if (!this.#givesUpPurchase())
      this.#coming.push({
        position,
        sign,
        claim: { why: "target", qty, least: qty - slack - this.#untradableQty(position), most: qty + slack },
        entry: {},
      });
  }

  #reduce(position: WantedPosition, why: string, qty: number, slack = 0): void {
    const { blockedUntil } = this.#step;
    if (qty === 0) return;
    if (blockedUntil === "timeout") this.alerts.add("exitBlocked");
    // Orders for the same lots give way to a closing order.
    const targets = position.parcels.flatMap((parcel) => targetsOf(parcel, position.nowMs));
    if (qty + totalQty([...position.opposing, ...targets]) > position.qty)
      for (const order of position.opposing) order.isInDoubt = true;
    const least = qty - slack - (qty < position.qty ? this.#untradableQty(position) : 0);
    // A person's halt ends a repeated close, and the desk says so.
    if (blockedUntil === "halt") this.alerts.add("orderGivenUp");
    else if (blockedUntil !== "cancel") position.trade(-position.sign, { why, qty, least, most: qty + slack });
  }

  /** A thin book may leave a rest of an order that is below the exchange's minimum. */
  #untradableQty({ price }: WantedPosition): number {
    return this.#step.trouble === "thinBook" ? NOTIONAL_MIN / price : 0;
  }

  #givesUpPurchase(): boolean {
    const { blockedUntil } = this.#step;
    if (blockedUntil === "timeout" || blockedUntil === "runaway") this.alerts.add("orderGivenUp");
    return blockedUntil !== undefined && blockedUntil !== "restart";
  }

  #order(position: WantedPosition, method: string, order: Order): void {
    const { tag, exits, expireAfter, reduceOnly = false } = order;
    const sign = (order.side ?? method) === "buy" ? 1 : -1;
    const price = order.price ?? order.triggerPrice;
    const qty = this.#sizeOf(order, price ?? position.price);
    const isInDoubt = this.#step.trouble !== undefined;
    const isOpposing = sign === -position.sign;
    const freeQty = isOpposing ? position.qty - totalQty(position.opposing) : 0;
    if (reduceOnly || (position.isSpot && sign < 0)) assume(qty <= freeQty + 1e-9, "it sells what it has");
    assumeSides(exits ?? {}, sign, price ?? position.price);
    if (this.#step.blockedUntil !== undefined)
      assume(!isOpposing && price === undefined, "a blocked order is a purchase");
    const targets = position.parcels.flatMap((parcel) => targetsOf(parcel, position.nowMs));
    // Limits give way to a market order that needs their lots, and reduce-only ones to any order.
    if (isOpposing && qty > freeQty - totalQty(targets))
      for (const other of position.opposing)
        other.isInDoubt ||= !other.isStop && (other.reduceOnly || price === undefined);
    if (price !== undefined) {
      // A sale on spot, and any reduce-only order, is cut to the lots that resting targets have left free.
      const mayBeCut = (position.isSpot || reduceOnly) && isOpposing && qty > freeQty - totalQty(targets);
      const expiresMs = expireAfter === undefined ? Infinity : position.nowMs + msOf(expireAfter);
      position.orders.push({
        tag,
        sign,
        qty,
        price,
        isStop: order.orderType === "stop",
        reduceOnly,
        exits,
        expiresMs,
        isInDoubt: isInDoubt || mayBeCut,
      });
    } else if (method === "submit") {
      this.#coming.push({
        position,
        sign,
        claim: { why: "submit", qty, least: isInDoubt ? 0 : qty },
        entry: { exits },
      });
    } else if (!this.#givesUpPurchase()) {
      const slack = order.qty === undefined ? SIZE_SLACK * qty : 0;
      this.#coming.push({
        position,
        sign,
        claim: { why: "buy or sell", qty, least: qty - slack - this.#untradableQty(position), most: qty + slack },
        entry: { exits },
      });
    }
  }

  #sizeOf({ qty, value, equity, risk, exits = {} }: Order, price: number): number {
    if (qty !== undefined) return qty;
    if (value !== undefined) return value / price;
    if (equity !== undefined) return (fractionOf(equity) * this.#equity) / price;
    const loss =
      exits.stopLoss === undefined ? Math.abs(price - (exits.stopPrice ?? NaN)) : price * fractionOf(exits.stopLoss);
    assume(risk !== undefined && loss > 0, "a risk has a stop");
    return (fractionOf(risk) * this.#equity) / loss;
  }

  #setExits(position: WantedPosition, change: ExitChange): void {
    for (const { sign, entry } of this.#coming.filter((order) => order.position === position)) {
      assume(
        position.sign === sign || (position.sign === 0 && position.orders.every((order) => order.sign === sign)),
        "exits are set for one side",
      );
      entry.changes = [change];
    }
    for (const { sign, price, reduceOnly } of position.orders)
      if (!reduceOnly && sign !== -position.sign) assumeSides(change, sign, price);
    position.setExits(change);
  }
}

function assumeSides({ stopPrice, profitPrice }: ExitChange, sign: number, price: number): void {
  assume(typeof stopPrice !== "number" || sign * (price - stopPrice) > 2, "a stop is on the losing side");
  assume(typeof profitPrice !== "number" || sign * (profitPrice - price) > 2, "a target is on the winning side");
}
