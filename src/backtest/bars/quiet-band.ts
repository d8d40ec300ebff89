import type { Nanos, Ticks } from "../../core/units.ts";
import { isTrailing, priceAtGain, trailedStop } from "../../desk/model/exits.ts";
import type { Direction } from "../../desk/model/exits.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { PositionPlan } from "../../desk/model/position-plan.ts";
import { Side } from "../../model/side.ts";
import type { BarOrder } from "./bar-order.ts";
import type { BarOrders } from "./bar-orders.ts";
import type { MarginAccount } from "./margin-account.ts";

/** A bar that stays inside, edges included, and ends before `untilNs` fills no order, fires no stop and moves no trail. */
export interface QuietBand {
  lowTicks: Ticks;
  highTicks: Ticks;
  untilNs: Nanos;
}

/** Sets a band to the widest that the open orders allow. It may be narrower than need be, and is empty while one is due. */
export function fitBand(band: QuietBand, { all, exits }: BarOrders): void {
  band.lowTicks = -Infinity;
  band.highTicks = Infinity;
  band.untilNs = exits.unmet.size > 0 ? -Infinity : Infinity;
  for (const order of all) {
    band.untilNs = Math.min(band.untilNs, isResting(order) ? order.expiresNs : -Infinity);
    if (band.untilNs === -Infinity) return;
    for (const leg of order.legs) narrowToLeg(band, order, leg, exits.plan);
  }
}

/** For an account that has only one instrument. */
export function keepClearOfLiquidation(band: QuietBand, account: MarginAccount): void {
  const against = account.lots > 0 ? -1 : 1;
  if (account.lots !== 0) narrow(band, against, account.liquidationTicks - 2 * against);
}

function isResting({ state, change, isIntrabar }: BarOrder): boolean {
  return state === "working" && change === undefined && !isIntrabar;
}

/** A stop fires on a touch, and a limit order fills only beyond its price. */
function narrowToLeg(band: QuietBand, order: BarOrder, leg: Leg, plan: PositionPlan): void {
  const { side, triggerTicks, limitTicks } = leg;
  // The direction in which the price must move to fill a limit order of this side, or to trail its stop.
  const direction = side === Side.sell ? 1 : -1;
  if (triggerTicks === undefined) return narrow(band, direction, limitTicks ?? -direction * Infinity);
  narrow(band, -direction, triggerTicks + direction);
  if (order.isExit) return narrow(band, direction, farthestForSlice(plan, order.sliceId));
  if (leg.trailTicks !== undefined) narrow(band, direction, farthestForTrail(direction, triggerTicks, leg));
  return undefined;
}

function narrow(band: QuietBand, direction: number, farthestTicks: Ticks): void {
  if (direction > 0) band.highTicks = Math.min(band.highTicks, farthestTicks);
  else band.lowTicks = Math.max(band.lowTicks, farthestTicks);
}

/** How far the price can move in a slice's favour without starting or moving its trailing stop. */
function farthestForSlice({ slices, direction }: PositionPlan, sliceId: number): Ticks {
  for (const { id, exits, entryTicks, trailedTicks } of slices) {
    if (id !== sliceId) continue;
    if (!isTrailing(exits)) return direction * Infinity;
    if (trailedTicks !== undefined) return farthestForTrail(direction, trailedTicks, exits);
    if (exits.trailGain === undefined) break;
    return priceAtGain(direction, entryTicks, exits.trailGain, exits.feeRate) - direction;
  }
  return -direction * Infinity;
}

/** A trail by a share is rounded, so its inverse is a guess, which counts only if the trail itself agrees. */
function farthestForTrail(direction: Direction, stopTicks: Ticks, trail: Parameters<typeof trailedStop>[2]): Ticks {
  const { trailTicks, trailShare = 0 } = trail;
  const guessTicks =
    trailTicks === undefined
      ? Math.round(stopTicks / (1 - direction * trailShare)) - direction
      : stopTicks + direction * trailTicks;
  const staysPut = direction * (trailedStop(direction, guessTicks, trail) - stopTicks) <= 0;
  return staysPut ? guessTicks : -direction * Infinity;
}
