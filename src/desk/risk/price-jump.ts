import type { Ticks } from "../../core/units.ts";
import { midHalfTicks } from "../model/reference.ts";
import { HOUSE } from "../model/roster.ts";
import { lastMidTicks, type RiskDesk } from "./risk-desk.ts";

/** The smallest split, 21 for 20, moves a price by a little more than this factor. */
const JUMP_FACTOR = 1.04;

/**
 * Whether the price of a share that the desk holds may be that of a split. It then neither fires nor values anything, so
 * `lastPrices` keeps the price from before the jump, also over a restart. `SplitGuard` ends the doubt.
 */
export function mayHaveSplit(desk: RiskDesk, market: number): boolean {
  if (desk.rules[market]?.maySplit !== true) return false;
  if (desk.splits.has(market)) return true;
  if (desk.realJumps.has(market)) return false;
  const factor = jumpFactor(desk, market);
  // Before the first quote of a start, a take-profit could meet any price.
  const isUnseen = sharePriceTicks(desk, market) === 0 && desk.lastPrices[market] > 0;
  return (isUnseen || Math.max(factor, 1 / factor) >= JUMP_FACTOR) && holdersOf(desk, market).length > 0;
}

/** The price at the last valuation, divided by the present one; 1 if either is unknown. */
export function jumpFactor(desk: RiskDesk, market: number): number {
  const nowTicks = sharePriceTicks(desk, market);
  return nowTicks === 0 || desk.lastPrices[market] === 0 ? 1 : desk.lastPrices[market] / nowTicks;
}

/** One side of a quote is enough to fire a stop, so it counts as a price too. */
export function sharePriceTicks(desk: RiskDesk, market: number): Ticks {
  const reference = desk.references[market];
  const { bidTicks, askTicks } = reference;
  return Math.round(midHalfTicks(reference) / 2) || bidTicks || askTicks || lastMidTicks(desk, market);
}

export function holdersOf({ roster, exposure }: RiskDesk, market: number): number[] {
  return [...roster.agents.keys()].filter((agent) => agent !== HOUSE && exposure.held(agent, market) !== 0);
}
