import { powerOfTen } from "../../core/decimal.ts";
import { roundDown } from "../../core/nearly-whole.ts";
import type { Lots } from "../../core/units.ts";
import { nearest } from "../../core/suggestion.ts";
import { mismatch } from "../guard/shape.ts";
import type { Market } from "../market.ts";
import type { NewOrder } from "../new-order.ts";
import { lotsOf, qtyOf } from "./plain-numbers.ts";
import { isAtMarket } from "./position-orders.ts";
import type { OwnOrder } from "./working-orders.ts";
import { namesOf } from "../find-markets.ts";

/** Weights such as 0.1 + 0.2 + 0.7 may exceed their sum by this much. */
const ROUNDING = 1e-9;

/** A market at the deciding close. */
export interface TargetMarket {
  readonly market: Market;
  readonly weight: number;
  /** In the market's quote asset, like `price`. */
  readonly equity: number;
  /** Of a quantity of 1, with the multiplier. */
  readonly price: number;
  readonly heldLots: Lots;
  readonly working: readonly OwnOrder[];
}

export interface TargetPlan {
  /** Market orders that are in the way. */
  readonly cancels: OwnOrder[];
  /** All reductions come first. */
  readonly orders: (readonly [Market, NewOrder])[];
  /** The share of each weight that whole lots leave. */
  readonly rounded: (readonly [Market, number])[];
}

/** @throws {TypeError} for an unknown symbol, a weight that is not finite, or more weight than leverage */
export function checkWeights(
  weights: ReadonlyMap<string, unknown>,
  markets: readonly Market[],
  leverage: number,
): void {
  const symbols = new Set(namesOf(markets));
  let gross = 0;
  for (const [symbol, weight] of weights) {
    if (!symbols.has(symbol)) {
      const meant = nearest(symbol, [...symbols]);
      const hint =
        meant === undefined ? `it begins with ${[...symbols].slice(0, 5).join(", ")}` : `did you mean ${meant}?`;
      throw new TypeError(`target: ${symbol} is not in the strategy's universe; ${hint}`);
    }
    if (!Number.isFinite(weight)) throw new TypeError(`target: ${symbol}${mismatch("a finite weight", weight)}`);
    gross += Math.abs(weight as number);
  }
  if (gross > leverage + ROUNDING)
    throw new TypeError(
      `target: expected weights of at most ${leverage} in all (the leverage), found ${Number(gross.toPrecision(10))}`,
    );
}

/** The market orders that take holdings to their weights. */
export function planTargets(markets: readonly TargetMarket[], tolerance: number): TargetPlan {
  const plan: TargetPlan = { cancels: [], orders: [], rounded: [] };
  const additions: TargetPlan["orders"] = [];
  for (const { market, weight, equity, price, heldLots, working } of markets) {
    const wantedLots = Math.sign(weight) * lotsOf(market, (Math.abs(weight) * Math.max(0, equity)) / price);
    if (weight !== 0) plan.rounded.push([market, (qtyOf(market, wantedLots) * price) / (weight * equity)]);
    const sign = wantedLots > heldLots ? 1 : -1;
    const side = sign > 0 ? "buy" : "sell";
    const gapLots = Math.abs(wantedLots - heldLots);
    let comingLots = 0;
    for (const own of working.filter(isComing)) {
      const isTowards = own.order.side === side;
      const yields = isAtMarket(own);
      // Reduce-only orders sell no more than is held, however many there are.
      const { leavesLots } = own.goal ?? own;
      const lots =
        own.order.reduceOnly === true ? Math.min(leavesLots, Math.max(0, Math.abs(heldLots) - comingLots)) : leavesLots;
      if (yields && (!isTowards || comingLots + lots > gapLots)) plan.cancels.push(own);
      else if (isTowards) comingLots += lots;
    }
    const lots = gapLots - comingLots;
    if (lots <= 0 || (weight !== 0 && qtyOf(market, lots) * price <= tolerance * equity)) continue;
    const reducing = Math.min(lots, Math.max(0, -sign * heldLots - comingLots));
    const closes = wantedLots * heldLots <= 0;
    if (reducing > 0 && (closes || isTradable(market, reducing, price)))
      plan.orders.push([market, { side, orderType: "market", qtyLots: reducing, reduceOnly: true }]);
    // A new position that is too small is sent, so that its denial says why it is missing.
    if (lots > reducing && ((closes && comingLots === 0) || isTradable(market, lots - reducing, price)))
      additions.push([market, { side, orderType: "market", qtyLots: lots - reducing }]);
  }
  plan.orders.push(...additions);
  return plan;
}

/** Cuts purchases in proportion, so that together they cost no more than `room`. @returns the lots of each */
export function cutToFit(
  purchases: readonly { readonly lots: Lots; readonly lotCost: number }[],
  room: number,
): Lots[] {
  const cost = purchases.reduce((sum, { lots, lotCost }) => sum + lots * lotCost, 0);
  return purchases.map(({ lots }) => (cost > Math.max(0, room) ? roundDown((lots * Math.max(0, room)) / cost) : lots));
}

/** Stops and take-profits protect a position. They are not on their way to changing it. */
function isComing({ order, isUnwanted }: OwnOrder): boolean {
  const { orderType = "limit", reduceOnly, oco } = order;
  return isUnwanted !== true && (orderType === "market" || (orderType === "limit" && !reduceOnly && oco === undefined));
}

function isTradable(market: Market, lots: Lots, price: number): boolean {
  const { qtyLotsMin, notionalUnitsMin, quoteDecimals } = market.instrument;
  return lots >= qtyLotsMin && qtyOf(market, lots) * price * powerOfTen(quoteDecimals) >= notionalUnitsMin;
}
