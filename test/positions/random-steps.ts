import { Dice } from "./dice.ts";
import { levelsOf } from "./judge/market-events.ts";
import type { Call, ExitChange, Exits, Interruption, Order, Step, Trouble } from "./judge/steps.ts";
import { FIRST_PRICES, rounded, sideOf, SYMBOLS } from "./judge/steps.ts";
import type { Positions } from "./judge/wanted-calls.ts";
import type { WantedPosition } from "./judge/wanted-position.ts";

export interface Vocabulary {
  /** Only `submit`, `close`, `target`, `cancel` and exits by price. */
  readonly isBasic?: boolean;
  /** Nothing that takes minutes. */
  readonly isBrief?: boolean;
}

const TROUBLES = ["429", "lateRelease", "thinBook", "reconnect", "lostAnswers"] as const;
const INTERRUPTIONS: readonly Interruption[] = ["timeout", "restart", "halt", "flatten", "cancel"];

/** Draws a strategy's next step, or the market's, to suit what is held. The judge drops those that make no sense. */
export class RandomSteps {
  readonly #dice: Dice;
  readonly #vocabulary: Vocabulary;
  readonly #troubleRate: number;
  #tags = 0;
  /** The market of the step that is being drawn, and the side that is held or sought there. */
  #symbol = "";
  #position!: WantedPosition;
  #sign = 1;

  constructor(seed: number, vocabulary: Vocabulary = {}) {
    this.#dice = new Dice(seed);
    this.#vocabulary = vocabulary;
    this.#troubleRate = this.#dice.pick([0, 0.3, 0.6]);
  }

  next(positions: Positions): Step {
    this.#symbol = SYMBOLS[this.#dice.chance(0.85) ? 0 : 1];
    this.#position = positions[this.#symbol];
    const { sign, orders, isSpot } = this.#position;
    this.#sign = sign || (orders.at(0)?.sign ?? (isSpot ? 1 : this.#dice.pick([1, -1])));
    const isIdle = sign === 0 && orders.length === 0;
    const hasTime = this.#vocabulary.isBrief !== true;
    if (!isIdle && this.#dice.chance(0.35))
      return { move: this.#symbol, to: this.#destination(), ...this.#trouble("away") };
    if (!isIdle && this.#dice.chance(0.07))
      return { operator: this.#dice.pick(["restart", "restart", "halt", "flatten"] as const) };
    if (hasTime && this.#dice.chance(0.06)) return this.#blocked();
    return { calls: sign === 0 ? this.#callsWhenFlat() : this.#callsWhenHeld(), ...this.#trouble() };
  }

  #callsWhenFlat(): Call[] {
    if (this.#position.orders.length > 0 && this.#dice.chance(0.4))
      return [this.#dice.chance(0.7) ? this.#setExits() : this.#cancel()];
    const entry = this.#dice.chance(0.2) ? this.#target() : this.#entry(this.#sign);
    return this.#dice.chance(0.25) ? [entry, this.#setExits()] : [entry];
  }

  #callsWhenHeld(): Call[] {
    const { isSpot, qty, orders } = this.#position;
    const close: Call = ["close", this.#symbol];
    const otherSign = isSpot ? 1 : -this.#sign;
    return this.#dice.pick<() => Call[]>([
      () => [this.#entry(this.#sign)],
      () => [this.#entry(this.#sign)],
      () => [this.#entry(this.#sign), this.#setExits()],
      () => [this.#entry(otherSign, isSpot ? 0 : qty)],
      () => [this.#reduction()],
      () => [this.#reduction()],
      () => [this.#setExits()],
      () => [orders.length > 0 ? this.#cancel() : this.#setExits()],
      () => [this.#target()],
      () => [this.#isRich() ? ["close", this.#symbol, { share: this.#dice.pick([0.25, 0.5]) }] : close],
      () => (this.#dice.chance(0.5) ? [close] : [close, this.#entry(otherSign)]),
    ])();
  }

  #blocked(): Step {
    if (this.#isRich()) {
      const purchase: Call = [sideOf(this.#sign), this.#symbol, { qty: this.#dice.between(0.1, 0.4) }];
      return {
        calls: [purchase],
        blockedUntil: this.#dice.pick([...INTERRUPTIONS, "stop", "stop", "runaway"] as const),
      };
    }
    const call: Call = this.#position.qty > 0 && this.#dice.chance(0.5) ? ["close", this.#symbol] : this.#target();
    return { calls: [call], blockedUntil: this.#dice.pick(INTERRUPTIONS) };
  }

  /** @param closingQty what a flip must close first */
  #entry(sign: number, closingQty = 0): Call {
    const orderType = this.#dice.pick(["market", "market", "market", "limit", "limit", "stop"] as const);
    const qty = rounded(closingQty + this.#dice.between(0.1, 0.4));
    const prices = this.#pricesOf(orderType, sign);
    const from = prices.price ?? prices.triggerPrice ?? this.#position.price;
    const hasExits = this.#dice.chance(sign === this.#position.sign ? 0.4 : 0.8);
    const order: Order = { ...prices, ...(hasExits && { exits: this.#exits(sign, from) }) };
    if (orderType === "stop" || !this.#isRich())
      return ["submit", this.#symbol, { side: sideOf(sign), orderType, qty, ...order }];
    if (orderType === "limit")
      return [sideOf(sign), this.#symbol, { qty, ...order, ...(this.#isTimed() && { expireAfter: "2m" }) }];
    const sizes: Order[] = [{ qty }, { value: Math.round(qty * from) }, { equity: this.#percent(4, 12) }];
    if ((order.exits?.stopLoss ?? order.exits?.stopPrice) !== undefined) sizes.push({ risk: this.#percent(0.1, 0.2) });
    return [sideOf(sign), this.#symbol, { ...(closingQty > 0 ? { qty } : this.#dice.pick(sizes)), ...order }];
  }

  #reduction(): Call {
    const { isSpot, qty: heldQty } = this.#position;
    const orderType = this.#dice.pick(["market", "limit", "limit", "stop"] as const);
    const leavesDust = isSpot && orderType === "market" && this.#dice.chance(0.3);
    const qty = rounded(leavesDust ? heldQty - 0.0008 : heldQty * this.#dice.between(0.2, 0.8));
    const side = sideOf(-this.#sign);
    const reduceOnly = orderType === "stop" || this.#dice.chance(0.4);
    const order = { qty, ...this.#pricesOf(orderType, -this.#sign), ...(reduceOnly && { reduceOnly }) };
    return orderType !== "stop" && this.#isRich()
      ? [side, this.#symbol, order]
      : ["submit", this.#symbol, { side, orderType, ...order }];
  }

  #pricesOf(orderType: Order["orderType"], sign: number): Order {
    if (orderType === "market") return {};
    const tag = `order${++this.#tags}`;
    const distance = sign * this.#position.price * this.#dice.between(0.003, 0.015, 4);
    if (orderType === "limit") return { price: Math.round(this.#position.price - distance), tag };
    return { triggerPrice: Math.round(this.#position.price + distance), tag };
  }

  #exits(sign: number, from: number): Exits {
    if (this.#isRich() && this.#dice.chance(0.1)) return {};
    const others = {
      ...(this.#dice.chance(0.5) && this.#profit(sign, from)),
      ...(this.#dice.chance(0.25) && this.#trail()),
      ...(this.#isRich() && this.#isTimed() && { holdMax: this.#dice.pick(["2m", "3m"]) }),
    };
    return Object.keys(others).length > 0 && this.#dice.chance(0.2) ? others : { ...this.#stop(sign, from), ...others };
  }

  #stop(sign: number, from: number): Exits {
    return this.#isRich() ? { stopLoss: this.#dice.pick(["1%", "2%", "3%"]) } : { stopPrice: this.#away(from, -sign) };
  }

  #profit(sign: number, from: number): Exits {
    if (!this.#isRich()) return { profitPrice: this.#away(from, sign) };
    if (this.#isTimed()) return { takeProfit: { "0m": "3%", "2m": this.#percent(0.5, 2) } };
    if (this.#dice.chance(0.4))
      return { takeProfit: this.#percent(1, 3), ...(this.#dice.chance(0.3) && { afterFees: true }) };
    const first = {
      at: this.#percent(0.5, 1.2),
      share: this.#dice.pick([0.25, 0.5]),
      ...(this.#dice.chance(0.5) && { thenStop: "entry" as const }),
    };
    const second = { at: this.#percent(1.5, 2.5), share: 0.25 };
    return {
      targets: this.#dice.pick([
        [first],
        [first, second],
        [first, second, { at: "3%" }],
        [first, { at: Math.round(from * (1 + sign * 0.04)) }],
      ]),
    };
  }

  #trail(): Exits {
    if (!this.#isRich()) return { trail: this.#dice.between(20, 70, 0) };
    return { trail: this.#percent(0.7, 2), ...(this.#dice.chance(0.5) && { trailAfter: this.#percent(0.5, 2) }) };
  }

  #setExits(): Call {
    const stop = this.#stop(this.#sign, this.#position.price);
    const profit = this.#profit(this.#sign, this.#position.price);
    const changes: ExitChange[] = [stop, stop, profit, { ...stop, ...profit }];
    if (this.#isRich())
      changes.push(
        this.#trail(),
        this.#trail(),
        { profitPrice: null },
        { stopPrice: null, trail: null, trailAfter: null },
      );
    return ["setExits", this.#symbol, this.#dice.pick(changes)];
  }

  #target(): Call {
    const symbols = this.#dice.pick([[SYMBOLS[0]], [SYMBOLS[0]], [SYMBOLS[1]], SYMBOLS, []]);
    const weight = (): number =>
      this.#dice.between(0.05, 0.25) * (this.#position.isSpot || this.#dice.chance(0.7) ? this.#sign : -this.#sign);
    return ["target", Object.fromEntries(symbols.map((symbol) => [symbol, weight()]))];
  }

  #cancel(): Call {
    return ["cancel", this.#symbol, this.#dice.pick(this.#position.orders).tag ?? ""];
  }

  /** Mostly just beyond a price at which something is to happen. */
  #destination(): number {
    const levels = levelsOf(this.#position);
    const { price } = this.#position;
    if (levels.length === 0 || this.#dice.chance(0.3)) {
      const drift = price / FIRST_PRICES[this.#symbol] - 1;
      return this.#away(price, Math.abs(drift) > 0.05 ? -Math.sign(drift) : this.#dice.pick([1, -1])) + 0.5;
    }
    const level = this.#dice.pick(levels);
    return Math.round(level.price + level.direction * this.#dice.between(2, 9)) + 0.5;
  }

  #trouble(...more: Trouble[]): { trouble?: Trouble } {
    if (!this.#dice.chance(this.#troubleRate)) return {};
    return {
      trouble: this.#dice.chance(0.25)
        ? { crashAfterMs: 20 * this.#dice.between(0, 10, 0) }
        : this.#dice.pick([...TROUBLES, ...more]),
    };
  }

  #isRich(): boolean {
    return this.#vocabulary.isBasic !== true && this.#dice.chance(0.55);
  }

  #isTimed(): boolean {
    return this.#vocabulary.isBrief !== true && this.#dice.chance(0.2);
  }

  #away(from: number, direction: number): number {
    return Math.round(from * (1 + direction * this.#dice.between(0.008, 0.03, 4)));
  }

  #percent(least: number, most: number): string {
    return `${this.#dice.between(least, most)}%`;
  }
}
