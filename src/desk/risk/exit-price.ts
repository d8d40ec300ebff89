import type { Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { RiskDesk } from "./risk-desk.ts";

/** A market order's maximum distance from the mid, unless a collar is tighter: beyond it the book is empty or wrong. */
const REACH_MILLIONTHS = 50_000;

/**
 * The worst price at which an agent may trade at the market: within the collars of all its scopes, and within what the
 * venue takes. @returns undefined if the opposite side is empty
 */
export function exitTicks(desk: RiskDesk, market: number, agent: number, side: Side): Ticks | undefined {
  const reference = desk.references[market];
  const touch = side === Side.buy ? reference.askTicks : reference.bidTicks;
  if (touch === 0) return undefined;
  // With one side of the book alone there is no mid, and the touch must do.
  const mid = midHalfTicks(reference) / 2 || touch;
  const { bandMillionths } = desk.listing.markets[market].listed.instrument;
  // A venue's band lies around a price that we do not know, and that has been the mid not long ago.
  let reach = bandMillionths === 0 ? REACH_MILLIONTHS : Math.min(REACH_MILLIONTHS, bandMillionths / 2);
  for (const { limits } of desk.scopes.of(market, agent)) reach = Math.min(reach, limits.collarMax ?? reach);
  return side === Side.buy ? Math.floor(mid * (1 + reach / 1e6)) : Math.max(1, Math.ceil(mid * (1 - reach / 1e6)));
}

/**
 * The worst price of an order at the market: short of the desk's own orders, which it must not meet. Where one of those is the
 * best there is, nothing can be taken without it, and the price is as if it were not there.
 */
export function takingTicks(desk: RiskDesk, { market, agent, side }: Intent): Ticks | undefined {
  const worstTicks = exitTicks(desk, market, agent, side);
  if (worstTicks === undefined) return undefined;
  const clearTicks = desk.ownPrices[market].clearOf(side, worstTicks);
  const { bidTicks, askTicks } = desk.references[market];
  const isOfUse = side === Side.buy ? clearTicks >= askTicks : clearTicks <= bidTicks;
  return isOfUse ? clearTicks : worstTicks;
}
