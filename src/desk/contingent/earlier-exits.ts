import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { isBracket, isTriggered, isWaitingLimit, restingLeg } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import { exitsOfLegs } from "../model/exit-prices.ts";
import { stopOf } from "../model/exits.ts";
import { isByOperator } from "../model/order-label.ts";
import type { Leg } from "../model/order-leg.ts";
import type { OrderPlan } from "../model/order-record.ts";
import type { PositionPlan } from "../model/position-plan.ts";
import { newSlice } from "../model/slice.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { ContingentBook } from "./contingent-book.ts";

// Journals up to format 5 keep a position's exits as orders, each with its own count of lots.

/** Whether it is such an exit, and a plan can stand for it. */
export function isEarlierExit(order: ContingentOrder): boolean {
  const { slice, endsWhenFlat, entry, timeInForce, expiresNs, legs } = order;
  if ((slice ?? entry ?? timeInForce ?? expiresNs) !== undefined || isWaitingLimit(order)) return false;
  const stops = legs.filter(({ triggerTicks }) => triggerTicks !== undefined);
  const isPlain = stops.length <= 1 && stops.at(0)?.limitTicks === undefined;
  return isPlain && (isBracket(order) || endsWhenFlat === true);
}

/** In those journals a bracket has no entry: it follows from the fills of the order that has the exits. */
export function foldEarlierBracket(
  book: ContingentBook,
  { number, agent, market, side: entrySide, exits = {} }: OrderPlan,
  { qtyLots, priceTicks }: Pick<VenueFill, "qtyLots" | "priceTicks">,
): void {
  const bracket = book.find(number);
  if (bracket !== undefined) {
    bracket.lots += qtyLots;
    return;
  }
  const side = oppositeOf(entrySide);
  const triggerTicks = stopOf(entrySide, priceTicks, exits);
  const legs: Leg[] = [];
  if (exits.profitTicks !== undefined) legs.push({ side, triggerTicks: undefined, limitTicks: exits.profitTicks });
  if (triggerTicks !== undefined)
    legs.push({ side, triggerTicks, trailTicks: exits.trailTicks, limitTicks: undefined });
  if (legs.length > 0) book.add({ number, agent, market, legs, isExit: true, lots: qtyLots, active: restingLeg(legs) });
}

/** Makes slices of them. They keep their numbers and prices, so that what rests at an exchange stays there. */
export function adoptEarlierExits(
  plan: PositionPlan,
  orders: readonly ContingentOrder[],
  { entryTicks, newId }: { readonly entryTicks: number; readonly newId: () => number },
): void {
  const side = plan.direction > 0 ? Side.sell : Side.buy;
  const own = orders.filter((order) => isEarlierExit(order) && order.lots > 0 && order.legs[0].side === side);
  // An order to close at once was kept as a stop that every price reaches.
  const anyTicks = side === Side.sell ? PRICE_TICKS_MAX : 1;
  const closes = own.filter(({ legs }) => exitsOfLegs(legs).stopTicks === anyTicks);
  // Their lots may exceed the position. They are shared out as they were at the exchange: nearest stop first, then oldest.
  const waiting = own.filter((each) => !closes.includes(each));
  const byPrices = Map.groupBy(waiting, ({ legs }) => legs.map((leg) => leg.triggerTicks ?? leg.limitTicks).join());
  const nearness = ({ legs }: ContingentOrder): number => {
    const { stopTicks } = exitsOfLegs(legs);
    return stopTicks === undefined ? Number.MIN_SAFE_INTEGER : plan.direction * stopTicks;
  };
  let leftLots = Math.abs(plan.state.lots);
  for (const order of [...byPrices.values()].flat().sort((a, b) => nearness(b) - nearness(a))) {
    const lots = Math.min(order.lots, leftLots);
    plan.adopt(newSlice(order.number, { lots, entryTicks, exits: exitsOfLegs(order.legs) }));
    leftLots -= lots;
  }
  for (const { number } of own.filter(isTriggered)) plan.fire(number);
  if (closes.length > 0) plan.fireAll(closes.some(isByOperator) ? "operator" : "close", newId);
}
