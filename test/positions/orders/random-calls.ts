import type { Dice } from "../dice.ts";
import { LOT, rounded, sideOf } from "../judge/steps.ts";
import type { Ledger } from "./ledger.ts";
import type { OrderLife } from "./order-life.ts";
import type { OrderCall, Terms, Trigger, WideExits, WideOrder } from "./order-steps.ts";
import { lotsIn, ticksOf } from "./order-steps.ts";

type Untagged = Omit<WideOrder, "tag">;

/** Worth about 3 USDT, which is below the exchange's minimum. */
const TINY_LOTS = 10;
/** Worth more than the budget. */
const HUGE_LOTS = 40_000;
/** Limits are multiples of this, and a little off whole prices. Quotes, stops and take-profits never are. */
const LIMIT_STEP_TICKS = 4;
const DURATION_NS = 15e9;
const ALGORITHMS = [
  { kind: "twap", durationNs: DURATION_NS, slices: 3 },
  { kind: "vwap", durationNs: DURATION_NS, volumes: [2, 1, 3] },
  { kind: "pov", durationNs: DURATION_NS, slices: 3, share: 0.1 },
  { kind: "iceberg", durationNs: DURATION_NS, slices: 3, displayLots: 300 },
  { kind: "shortfall", durationNs: DURATION_NS, slices: 3, urgency: 1 },
  { kind: "sweep", rests: false },
];
const SIZES = [
  { kind: "fixedFraction", fraction: 0.002 },
  { kind: "volatilityTarget", dailyVolatility: 0.0002 },
  { kind: "kelly", winProbability: 0.55, payoff: 1, fractionMax: 0.002 },
];
const SELF_TRADE_RULES = ["none", "cancelTaker", "cancelMaker", "cancelBoth", "decrement"];
/** What `buy` and `sell` take, of the fields that are drawn here. */
const PLAIN_FIELDS: ReadonlySet<string> = new Set([
  "qty",
  "price",
  "triggerPrice",
  "exits",
  "expireAfter",
  "reduceOnly",
  "at",
]);

/** Draws single calls, in all the forms that a strategy can give them. */
export class RandomCalls {
  readonly #dice: Dice;
  readonly #isLadder: boolean;
  readonly #limitsTaken = new Set<number>();
  #tags = 0;
  #isSpot = true;
  #bidTicks = 0;
  #heldLots = 0;
  /** The side on which a position is held or sought. */
  #sign = 1;

  constructor(dice: Dice, isLadder: boolean) {
    this.#dice = dice;
    this.#isLadder = isLadder;
  }

  lookAt({ venue, close, working }: Ledger): void {
    this.#isSpot = venue === "spot";
    this.#bidTicks = close.priceTicks;
    this.#heldLots = Math.abs(close.heldLots);
    this.#sign = this.#isSpot ? 1 : Math.sign(close.heldLots) || (working.at(0)?.sign ?? this.#dice.pick([1, -1]));
  }

  /** Several entries at once, up to more than the desk sends in a second. On a contract, those without stops may be on both sides. */
  grid(): OrderCall[] {
    const dice = this.#dice;
    const count = dice.pick([2, 3, 4, 8, 8, 13, 13, 20, 36, 60]);
    const hasStops = this.#isLadder || dice.chance(0.25);
    const hasTwoSides = !hasStops && !this.#isSpot && dice.chance(0.4);
    const flags = this.#restingFlags();
    const gapTicks = dice.between(1_500, 4_500, 0) / count;
    return Array.from({ length: count }, (_, index) => {
      const sign = hasTwoSides && index % 2 === 1 ? -this.#sign : this.#sign;
      const priceTicks = this.#freeLimit(this.#bidTicks - sign * (300 + index * gapTicks));
      const exits = hasStops && { exits: this.#fixedExits(sign, priceTicks) };
      return this.#call(sign, { ...this.#terms(dice.between(80, 260, 0), priceTicks), ...flags, ...exits });
    });
  }

  limitEntry(): OrderCall {
    const dice = this.#dice;
    const priceTicks = this.#limit(this.#sign);
    const lots = dice.chance(0.08) ? dice.pick([TINY_LOTS, HUGE_LOTS]) : this.#entryLots();
    const terms = this.#terms(lots, priceTicks);
    return this.#call(this.#sign, { ...terms, ...this.#restingFlags(), ...this.#exits(priceTicks) });
  }

  marketEntry(): OrderCall {
    const timing = this.#dice.chance(0.2) && ({ at: "close" } as const);
    return this.#call(this.#sign, { ...this.#terms(this.#entryLots()), ...timing, ...this.#exits(this.#bidTicks) });
  }

  specialEntry(): OrderCall {
    const dice = this.#dice;
    const sign = this.#sign;
    const lots = this.#entryLots();
    const exits = this.#exits(this.#bidTicks);
    const limit = this.#terms(lots, this.#freeLimit(this.#bidTicks - sign * dice.between(300, 900, 0)));
    const taking = this.#terms(lots, this.#freeLimit(this.#bidTicks + sign * dice.between(100, 250, 0)));
    const choices: (() => Untagged)[] = [
      () => ({ ...dice.pick([limit, taking, taking]), timeInForce: "IOC", ...exits }),
      () => ({ ...dice.pick([limit, taking, taking]), timeInForce: "FOK", ...exits }),
      () => ({
        ...this.#stopOrder(sign, lots),
        ...(this.#isLadder && { exits: this.#fixedExits(sign, this.#bidTicks) }),
      }),
      () => ({ ...limit, ...this.#unsupportedFlags(), ...exits }),
      () => ({ ...this.#terms(lots), algorithm: dice.pick(ALGORITHMS), ...exits }),
      () => ({ ...dice.pick([taking, this.#terms(lots)]), route: "best", ...exits }),
      () => ({ size: dice.pick(SIZES), exits: this.#fixedExits(sign, this.#bidTicks) }),
    ];
    if (!this.#isLadder) choices.push(() => ({ ...this.#stopOrder(sign, lots), ...this.#otherLeg(-sign) }));
    return this.#call(sign, dice.pick(choices)());
  }

  /** A take-profit of the strategy's own. On a contract it may reverse the position. */
  limitExit(): OrderCall {
    const dice = this.#dice;
    const lots = this.#exitLots(dice.pick([0.3, 0.5, 0.8, 1, 1, 1.5]));
    const reduceOnly = dice.chance(0.5) && { reduceOnly: true };
    const terms = this.#terms(lots, this.#limit(-this.#sign));
    return this.#call(-this.#sign, { ...terms, ...reduceOnly, ...this.#restingFlags() });
  }

  exitGrid(): OrderCall[] {
    const dice = this.#dice;
    const count = dice.pick([2, 3, 6]);
    const flags = { ...(dice.chance(0.5) && { reduceOnly: true }), ...this.#restingFlags() };
    const lots = this.#exitLots(dice.pick([0.6, 1]) / count);
    return Array.from({ length: count }, (_, index) => {
      const priceTicks = this.#freeLimit(this.#bidTicks + this.#sign * 500 * (index + 1));
      return this.#call(-this.#sign, { ...this.#terms(lots, priceTicks), ...flags });
    });
  }

  otherExit(): OrderCall {
    const dice = this.#dice;
    const sign = -this.#sign;
    const lots = this.#exitLots(dice.pick([0.3, 0.6, 1]));
    const taking = this.#terms(lots, this.#freeLimit(this.#bidTicks + sign * dice.between(100, 250, 0)));
    const choices: (() => Untagged)[] = [
      () => ({ ...this.#terms(lots), ...(dice.chance(0.3) && { at: "close" }) }),
      () => ({ ...taking, timeInForce: dice.pick(["IOC", "FOK"] as const) }),
    ];
    if (!this.#isLadder)
      choices.push(
        () => this.#stopOrder(sign, lots),
        () => ({ ...this.#terms(lots, this.#freeLimit(this.#bidTicks - sign * 2_000)), ...this.#otherLeg(sign) }),
        () => ({ ...this.#terms(lots), algorithm: dice.pick(ALGORITHMS) }),
      );
    return this.#call(sign, { ...dice.pick(choices)(), reduceOnly: true });
  }

  positionCall(): OrderCall {
    const dice = this.#dice;
    const timed = { tag: this.#tag(), ...(dice.chance(0.3) && ({ at: "close" } as const)) };
    const tolerance = dice.chance(0.5) && { tolerance: dice.pick([0.01, 0.1]) };
    const late = dice.pick(["keep", "trade", "skip"] as const);
    return dice.pick<OrderCall>([
      ["close", { ...timed, ...(dice.chance(0.5) && { share: 0.5 }) }],
      ["target", this.#sign * dice.between(0.03, 0.15), { ...timed, ...tolerance, late }],
      ["setExits", this.#fixedExits(this.#sign, this.#bidTicks)],
      ["setExits", dice.pick([{ trailTicks: 4_000 }, { stopLoss: "2%" }, { stopPrice: null }, { holdMax: "2m" }])],
    ]);
  }

  replace({ order, sign, settled, filledLots }: OrderLife): OrderCall {
    const dice = this.#dice;
    const totalLots = settled.totalLots < Infinity ? settled.totalLots : 1_000;
    const restLots = totalLots - filledLots;
    const newLots = dice.pick([
      ...Array.from({ length: 4 }, () => totalLots),
      filledLots + Math.ceil(restLots / 2),
      totalLots + Math.min(500, Math.ceil(totalLots / 2)),
      filledLots + TINY_LOTS,
      Math.ceil(filledLots * dice.pick([0.5, 1])) || totalLots,
    ]);
    const keepsPrice = newLots !== totalLots && order.postOnly === undefined && dice.chance(0.3);
    const priceTicks = (keepsPrice ? settled.priceTicks : undefined) ?? this.#limitWithin(order, sign);
    return ["replace", order.tag ?? "none", this.#terms(Math.max(1, newLots), priceTicks)];
  }

  /** Replaces an order that the strategy has only just sent. */
  replaceNew(order: WideOrder, sign: number): OrderCall {
    const lots = this.#dice.chance(0.2) ? TINY_LOTS : (lotsIn(order) ?? 1_000);
    return ["replace", order.tag, this.#terms(lots, this.#limitWithin(order, sign))];
  }

  /** By `buy` or `sell` if they take all of the order's fields, and by `submit` otherwise or by chance. */
  #call(sign: number, order: Untagged): OrderCall {
    const side = sideOf(sign);
    const tag = this.#tag();
    const isPlain = Object.keys(order).every((field) => PLAIN_FIELDS.has(field));
    if (isPlain && this.#dice.chance(0.7)) return [side, { ...order, tag }];
    const hasLimit = (order.price ?? order.priceTicks) !== undefined;
    const hasTrigger = (order.triggerPrice ?? order.triggerTicks) !== undefined;
    const [plainType, stopType] = hasLimit ? (["limit", "stopLimit"] as const) : (["market", "stop"] as const);
    return ["submit", { side, orderType: hasTrigger ? stopType : plainType, ...order, tag }];
  }

  #terms(lots: number, priceTicks?: number): Terms {
    if (this.#dice.chance(0.15)) return { qtyLots: lots, ...(priceTicks !== undefined && { priceTicks }) };
    return { qty: rounded(lots * LOT), ...(priceTicks !== undefined && { price: priceTicks / 100 }) };
  }

  #restingFlags(): Untagged {
    const dice = this.#dice;
    return {
      ...(dice.chance(0.2) && { postOnly: dice.pick(["reject", "reject", "slide"] as const) }),
      ...(dice.chance(0.15) && { expireAfter: dice.pick(["30s", "60s", "120s"]) }),
      ...(dice.chance(0.06) && { timeInForce: dice.pick(["GTC", "DAY"] as const) }),
      ...(dice.chance(0.06) && { selfTradePrevention: dice.pick(SELF_TRADE_RULES) }),
    };
  }

  #unsupportedFlags(): Untagged {
    return this.#dice.pick<Untagged>([
      { hidden: true },
      { displayLots: 100 },
      { timeInForce: "GTD", expireTimeNs: 3_600e9 },
    ]);
  }

  #stopOrder(sign: number, lots: number): Untagged {
    const dice = this.#dice;
    const triggerTicks = this.#wholeTicks(this.#bidTicks, sign, dice.between(0.003, 0.015, 4));
    const limitTicks = dice.chance(0.3) ? this.#freeLimit(triggerTicks + sign * 1_000) : undefined;
    return { ...this.#terms(lots, limitTicks), ...this.#trigger(triggerTicks, limitTicks === undefined) };
  }

  /** A stop on the other side of the price. A spot account cannot open a short with it. */
  #otherLeg(sign: number): Untagged {
    const dice = this.#dice;
    const triggerTicks = this.#wholeTicks(this.#bidTicks, sign, dice.between(0.005, 0.015, 4));
    const worstTicks = triggerTicks + sign * 6_001;
    const worst = dice.pick([{}, {}, { price: worstTicks / 100 }, { priceTicks: worstTicks }]);
    return { oco: { side: sideOf(sign), ...this.#trigger(triggerTicks, Object.keys(worst).length === 0), ...worst } };
  }

  #trigger(triggerTicks: number, mayTrail: boolean): Trigger {
    const trails = mayTrail && this.#dice.chance(0.3);
    if (this.#dice.chance(0.3)) return { triggerTicks, ...(trails && { trailTicks: 4_000 }) };
    return { triggerPrice: triggerTicks / 100, ...(trails && { trail: 40 }) };
  }

  #exits(fromTicks: number): Untagged {
    const dice = this.#dice;
    if (this.#isLadder || dice.chance(0.3)) return { exits: this.#fixedExits(this.#sign, fromTicks) };
    return dice.chance(0.3) ? { exits: dice.pick([{ stopLoss: "2%" }, { trailTicks: 5_000 }]) } : {};
  }

  /** They lie beyond both the order's price and the market's. */
  #fixedExits(sign: number, fromTicks: number): WideExits {
    const dice = this.#dice;
    const [low, high] = [fromTicks, this.#bidTicks].toSorted((a, b) => sign * (a - b));
    const stopTicks = this.#wholeTicks(low, -sign, dice.between(0.008, 0.02, 4));
    const profitTicks = this.#wholeTicks(high, sign, dice.between(0.01, 0.025, 4));
    const hasTarget = dice.chance(0.25);
    if (dice.chance(0.2)) return { stopTicks, ...(hasTarget && { profitTicks }) };
    return { stopPrice: stopTicks / 100, ...(hasTarget && { profitPrice: profitTicks / 100 }) };
  }

  /** Now and then it reaches the other side of the book. */
  #limit(sign: number): number {
    const dice = this.#dice;
    const distanceTicks = dice.chance(0.12) ? -dice.between(100, 250, 0) : dice.between(300, 3_500, 0);
    return this.#freeLimit(this.#bidTicks - sign * distanceTicks);
  }

  /** A new limit that stays between the order's own exits. */
  #limitWithin({ exits = {}, price, priceTicks }: Partial<WideOrder>, sign: number): number {
    const firstTicks = priceTicks ?? ticksOf(price ?? 0);
    const hasFixedExits = (exits.stopPrice ?? exits.stopTicks) !== undefined && firstTicks > 0;
    return hasFixedExits ? this.#freeLimit(firstTicks + this.#dice.between(-1_000, 1_000, 0)) : this.#limit(sign);
  }

  #freeLimit(nearTicks: number): number {
    let ticks = LIMIT_STEP_TICKS * Math.round(nearTicks / LIMIT_STEP_TICKS);
    while (this.#limitsTaken.has(ticks) || ticks % 100 < 12 || ticks % 100 > 88) ticks += LIMIT_STEP_TICKS;
    this.#limitsTaken.add(ticks);
    return ticks;
  }

  #wholeTicks(fromTicks: number, direction: number, share: number): number {
    return 100 * Math.round((fromTicks * (1 + direction * share)) / 100);
  }

  #entryLots(): number {
    return this.#dice.between(800, 3_000, 0);
  }

  #exitLots(share: number): number {
    return Math.max(1, Math.floor(share * this.#heldLots));
  }

  #tag(): string {
    return `o${++this.#tags}`;
  }
}
