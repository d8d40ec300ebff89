import type { Ticks } from "../../core/units.ts";
import type { Direction, ExitChange } from "../../desk/model/exits.ts";
import type { Market } from "../market.ts";
import { priceOf } from "./plain-numbers.ts";

/** A price that has just moved explains this much of a stop on the wrong side. More is a wrong sign. */
export const STOP_BEYOND_MAX = 0.01;
/** A price of an exit that is this many times above or below the market was hardly meant as a price. */
const PLAUSIBLE_FACTOR = 10;
/** Nor was a trail of this share of the price meant as an amount. */
const TRAIL_MIN = 0.0002;

/** How far a stop lies on the winning side of a price, as a share of that price; NaN without either. */
export function stopBeyond({ stopTicks }: ExitChange, direction: Direction, priceTicks: Ticks): number {
  return (direction * ((stopTicks ?? NaN) - priceTicks)) / Math.abs(priceTicks || NaN);
}

/** Whether an entry at this price would be closed at once by the prices among these exits. */
export function isOutside(exits: ExitChange, direction: Direction, priceTicks: Ticks): boolean {
  return stopBeyond(exits, direction, priceTicks) >= 0 || targetBehind(exits, direction, priceTicks) >= 0;
}

/** By how many ticks a price has passed the first take-profit; NaN without either. */
export function targetBehind(exits: ExitChange, direction: Direction, priceTicks: Ticks): number {
  const profitTicks = exits.profitTicks ?? exits.partials?.at(0)?.profitTicks ?? NaN;
  return direction * ((priceTicks || NaN) - profitTicks);
}

/** What is suspicious about the prices among these exits, for the user. */
export function doubtsAbout(exits: ExitChange, market: Market, direction: Direction, priceTicks: Ticks): string[] {
  const { stopTicks, trailTicks } = exits;
  const doubts: string[] = [];
  if (typeof stopTicks === "number" && isFar(stopTicks, priceTicks))
    doubts.push(
      `a stop price of ${priceOf(market, stopTicks)} is far from the price of ${market.symbol}: for a per cent, write stopLoss: "2%"`,
    );
  if (typeof trailTicks === "number" && priceOf(market, trailTicks) < 1 && trailTicks <= TRAIL_MIN * priceTicks)
    doubts.push(
      `a trail of ${priceOf(market, trailTicks)} is an amount, and tiny for ${market.symbol}: for a per cent, write it as "1%"`,
    );
  let earlierTicks = NaN;
  for (const { profitTicks: ticks } of exits.partials ? [exits, ...exits.partials] : [exits]) {
    if (typeof ticks !== "number") continue;
    if (isFar(ticks, priceTicks) && ticks < priceTicks)
      doubts.push(
        `a take-profit at ${priceOf(market, ticks)} is far from the price of ${market.symbol}: for a per cent, write it as "4%"`,
      );
    if (direction * (ticks - earlierTicks) < 0)
      doubts.push(
        `a take-profit in ${market.symbol} is nearer than the one before it, and waits for that: list the nearest first`,
      );
    earlierTicks = ticks;
  }
  return doubts;
}

function isFar(ticks: Ticks, priceTicks: Ticks): boolean {
  return priceTicks > 0 && (ticks * PLAUSIBLE_FACTOR < priceTicks || ticks > priceTicks * PLAUSIBLE_FACTOR);
}
