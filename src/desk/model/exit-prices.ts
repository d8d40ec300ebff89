import type { Lots, Ticks } from "../../core/units.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { Exits } from "./exits.ts";
import type { Leg } from "./order-leg.ts";
import type { PositionPlan } from "./position-plan.ts";
import { isBare } from "./slice.ts";

/** Where some lots of a position leave, as `holding`, `status`, chats and charts show it. */
export interface ExitPrices {
  readonly lots: Lots;
  readonly stopTicks: Ticks | undefined;
  readonly profitTicks: Ticks | undefined;
}

export interface NearestExits extends Omit<ExitPrices, "lots"> {
  /** How many lots have a stop, at whatever price. */
  readonly stopLots: Lots;
}

export function pricesOfPlan(plan: PositionPlan): ExitPrices[] {
  return plan.slices
    .filter((slice) => !isBare(slice))
    .map((slice) => ({
      lots: slice.lots,
      stopTicks: plan.stopOf(slice)?.ticks,
      profitTicks: plan.targetOf(slice)?.ticks,
    }));
}

export function pricesOfLegs(legs: readonly Leg[], lots: Lots): ExitPrices {
  const { stopTicks, profitTicks } = exitsOfLegs(legs);
  // A close that waits for funds is kept as a stop that every price reaches.
  const anyTicks = legs[0].side === Side.sell ? PRICE_TICKS_MAX : 1;
  return { lots, stopTicks: stopTicks === anyTicks ? undefined : stopTicks, profitTicks };
}

/** The exits that a stop or an OCO order stands for. */
export function exitsOfLegs(legs: readonly Leg[]): Exits {
  const stop = legs.find(({ triggerTicks }) => triggerTicks !== undefined);
  const profitTicks = legs.find(({ triggerTicks }) => triggerTicks === undefined)?.limitTicks;
  return {
    ...(stop?.triggerTicks !== undefined && { stopTicks: stop.triggerTicks }),
    ...(stop?.trailTicks !== undefined && { trailTicks: stop.trailTicks }),
    ...(profitTicks !== undefined && { profitTicks }),
  };
}

/** Of a position's stops and take-profits, those that the price would meet first. */
export function nearestOf(exits: readonly ExitPrices[], lots: Lots): NearestExits {
  let stopTicks: Ticks | undefined;
  let profitTicks: Ticks | undefined;
  let stopLots = 0;
  for (const exit of exits) {
    if (exit.profitTicks !== undefined && lots * (exit.profitTicks - (profitTicks ?? exit.profitTicks)) <= 0)
      profitTicks = exit.profitTicks;
    if (exit.stopTicks === undefined) continue;
    if (lots * (exit.stopTicks - (stopTicks ?? exit.stopTicks)) >= 0) stopTicks = exit.stopTicks;
    stopLots += exit.lots;
  }
  return { stopTicks, profitTicks, stopLots: Math.min(stopLots, Math.abs(lots)) };
}
