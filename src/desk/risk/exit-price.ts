import type { Ticks } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { goingTicks } from "../model/going-price.ts";
import type { Intent } from "../model/intent.ts";
import { onStep } from "../model/market-rules.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { RiskDesk } from "./risk-desk.ts";
import { lastMidTicks } from "./risk-desk.ts";

/** How far from the market's price an order at the market may trade, unless a collar allows less. */
const REACH_MILLIONTHS = 50_000;

/** An order at the market. */
export interface TakingOrder
  extends Pick<Intent, "market" | "agent" | "side" | "boundTicks">, Partial<Pick<Intent, "qtyLots">> {
  /** Set for a stop or a flatten, which must get out at whatever price the book has. */
  readonly isUrgent?: boolean | undefined;
}

/** Whether it is a market order that only closes. The desk's own orders give way to it. */
export function closesAtMarket(
  { exposure }: RiskDesk,
  order: Pick<Intent, "market" | "agent" | "side" | "qtyLots" | "limitTicks" | "reduceOnly">,
): boolean {
  if (order.limitTicks !== undefined) return false;
  return order.reduceOnly === true || order.qtyLots <= exposure.closable(order.agent, order.market, order.side);
}

/** Whether the rest of a market order that only closes may be sent at once. It must not get around a limit on the whole order. */
export function maySendRemainder(desk: RiskDesk, { plan, filledLots }: OrderRecord): boolean {
  const { market, agent, side, worstTicks } = plan;
  if (!closesAtMarket(desk, { ...plan, qtyLots: plan.qtyLots - filledLots })) return false;
  if (!isWithinReach(desk, { market, agent, side })) return false;
  const stoppedAtOwn =
    plan.cancelsOwn !== true && desk.ownPrices[market].wouldMeet(side, worstTicks + (side === Side.buy ? 1 : -1));
  const hasPriceLimit = desk.scopes
    .of(market, agent)
    .some(({ limits }) => (limits.collarMax ?? limits.slippageMax) !== undefined);
  return filledLots === 0 || stoppedAtOwn || !hasPriceLimit;
}

/** Whether the best opposite price is one that an order at the market may take. */
export function isWithinReach(desk: RiskDesk, order: TakingOrder): boolean {
  const limitTicks = exitTicks(desk, order);
  return limitTicks !== undefined && isTaking({ ...order, limitTicks }, desk);
}

/**
 * The worst price at which an agent may trade at the market: within the order's bound, the collars of all its scopes, and
 * what the venue takes. @returns undefined if the opposite side is empty
 */
export function exitTicks(desk: RiskDesk, order: TakingOrder): Ticks | undefined {
  const { market, agent, side, isUrgent = false, boundTicks, qtyLots = Infinity } = order;
  const reference = desk.references[market];
  const touch = touchTicks(desk, order);
  if (touch === 0) return undefined;
  // With one side of the book alone there is no mid, and the touch must do.
  const mid = midHalfTicks(reference) / 2 || touch;
  const { bandMillionths, priceTicksMax = PRICE_TICKS_MAX } = desk.listing.markets[market].listed.instrument;
  const reach = Math.min(REACH_MILLIONTHS, bandMillionths / 2 || Infinity);
  // Prices of sales are negated, so that higher is worse on both sides.
  const sign = side === Side.buy ? 1 : -1;
  let worst = worseBy(sign * mid, reach);
  if (worst < sign * touch) worst = worseBy(sign * touch, reach);
  if (!isUrgent) worst = Math.min(worst, boundedBy(sign * (goingTicks(reference) || touch), REACH_MILLIONTHS));
  const { lastTicks = 0 } = reference;
  if (bandMillionths > 0 && lastTicks > 0)
    worst = Math.min(worst, Math.max(sign * touch, worseBy(sign * lastTicks, bandMillionths)));
  for (const { limits } of desk.scopes.of(market, agent)) {
    if (limits.collarMax !== undefined) worst = Math.min(worst, worseBy(sign * mid, limits.collarMax));
  }
  if (boundTicks !== undefined) worst = Math.min(worst, sign * boundTicks);
  if (side === Side.sell) worst = Math.min(worst, 0 - leastTicksToSell(desk, { agent, market, qtyLots }));
  return Math.min(priceTicksMax, Math.max(1, sign * worst));
}

/**
 * The worst price for all attempts of an entry. Undefined if the market had no price when it was decided on.
 * @param decidedTicks the price at that time; the present one if left out
 */
export function entryBoundTicks(
  desk: RiskDesk,
  { market, agent, side }: Pick<Intent, "market" | "agent" | "side">,
  decidedTicks: Ticks = goingTicks(desk.references[market]),
): Ticks | undefined {
  if (decidedTicks === 0) return undefined;
  const sign = side === Side.buy ? 1 : -1;
  return Math.max(1, sign * boundedBy(sign * decidedTicks, reachMillionths(desk, market, agent)));
}

/** How far from the mid an agent's market order may trade, by its collars. */
export function reachMillionths({ scopes }: RiskDesk, market: number, agent: number): number {
  return Math.min(REACH_MILLIONTHS, ...scopes.of(market, agent).map(({ limits }) => limits.collarMax ?? Infinity));
}

/** The best opposite price. Without any prices, a position at a real exchange is closed by the last that were known. */
export function touchTicks(desk: RiskDesk, { market, agent, side }: Pick<Intent, "market" | "agent" | "side">): Ticks {
  const { bidTicks, askTicks } = desk.references[market];
  if (bidTicks + askTicks === 0 && desk.exposure.closable(agent, market, side) > 0) return lastMidTicks(desk, market);
  return side === Side.buy ? askTicks : bidTicks;
}

/** An exchange values an order at its limit, so a small position, or a small part of one, cannot be offered far below the market. */
function leastTicksToSell(
  { rules, exposure, listing, references }: RiskDesk,
  { agent, market, qtyLots }: Pick<Intent, "agent" | "market" | "qtyLots">,
): Ticks {
  const own = rules[market];
  const soldLots = Math.min(qtyLots, exposure.held(agent, market));
  const lots = own === undefined || own.exemptsReduceOnly ? 0 : onStep(own, soldLots);
  if (own === undefined || lots <= 0) return 0;
  const leastTicks = Math.ceil(own.notionalUnitsMin / (lots * listing.markets[market].listed.tickLotUnits));
  return Math.min(leastTicks, references[market].bidTicks);
}

/** On a grid so coarse that a tick is more than the reach, the nearest price still counts as within it. */
function boundedBy(signedTicks: number, millionths: number): number {
  return Math.max(Math.ceil(signedTicks), worseBy(signedTicks, millionths));
}

function worseBy(signedTicks: number, millionths: number): number {
  return Math.floor((signedTicks * 1e6 + Math.abs(signedTicks) * millionths) / 1e6);
}

/**
 * The worst price of an order at the market: short of the desk's own orders, which it must not meet. Where one of those is the
 * best there is, nothing can be taken without it, and the price is as if it were not there.
 */
export function takingTicks(desk: RiskDesk, intent: Intent): Ticks | undefined {
  const { market, side } = intent;
  const worstTicks = exitTicks(desk, intent);
  const { bidTicks, askTicks } = desk.references[market];
  if (worstTicks === undefined || (bidTicks + askTicks === 0 && intent.reduceOnly !== true)) return undefined;
  if (intent.isRemainder === true) return worstTicks;
  const clearTicks = desk.ownPrices[market].clearOf(side, worstTicks);
  const isOfUse = side === Side.buy ? clearTicks >= askTicks : clearTicks <= bidTicks;
  return isOfUse ? clearTicks : worstTicks;
}

export function isTaking(
  { market, side, limitTicks }: Pick<Intent, "market" | "side" | "limitTicks">,
  { references }: RiskDesk,
): boolean {
  if (limitTicks === undefined) return true;
  const { bidTicks, askTicks } = references[market];
  return side === Side.sell ? limitTicks <= bidTicks : askTicks > 0 && limitTicks >= askTicks;
}
