// A pool's price for a size, read from the book that shows its curve.
import { roundDown } from "../../core/nearly-whole.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { type Reference, midHalfTicks } from "../model/reference.ts";
import { reachAt } from "../model/right-of-way.ts";
import { largestThatFits } from "../../core/largest-that-fits.ts";

export interface Swap {
  readonly lots: Lots;
  /** Its average price, with the pool's fee. */
  readonly averageTicks: Ticks;
}

/**
 * The average price of a swap, rounded against the taker. Until the book has come, the best price must do.
 * @returns undefined if the book does not hold so many lots
 */
export function averageTicksOf(reference: Reference, side: Side, lots: Lots): Ticks | undefined {
  const touchTicks = side === Side.buy ? reference.askTicks : reference.bidTicks;
  if (touchTicks === 0) return undefined;
  const { takingCostMillionths } = reference;
  if (takingCostMillionths === undefined || takingCostMillionths(side, 1) === Infinity) return touchTicks;
  const costMillionths = takingCostMillionths(side, lots);
  if (costMillionths === Infinity) return undefined;
  const midTicks = midHalfTicks(reference) / 2 || touchTicks;
  return worseOf(side, touchTicks, slippedBy(side, midTicks, costMillionths));
}

/**
 * The largest swap of up to so many lots whose average price is no worse than `worstTicks`. Any price will do without that.
 * @returns undefined if not even one lot can trade
 */
export function largestSwap(
  reference: Reference,
  { side, lots, worstTicks }: { readonly side: Side; readonly lots: Lots; readonly worstTicks?: Ticks },
): Swap | undefined {
  return largestThatFits(lots, (triedLots) => {
    const averageTicks = averageTicksOf(reference, side, triedLots);
    const fits = averageTicks !== undefined && reachAt(side, averageTicks) <= reachAt(side, worstTicks);
    return fits ? { lots: triedLots, averageTicks } : undefined;
  });
}

/** The worst price that lies no further than this from a swap's average. */
export function limitWithin(side: Side, averageTicks: Ticks, slippageMillionths: number): Ticks {
  const slackTicks = roundDown((averageTicks * slippageMillionths) / 1e6);
  return side === Side.buy ? averageTicks + slackTicks : averageTicks - slackTicks;
}

/** Of two limits, the one that allows less. */
export function tighterOf(side: Side, oneTicks: Ticks, otherTicks: Ticks): Ticks {
  return side === Side.buy ? Math.min(oneTicks, otherTicks) : Math.max(oneTicks, otherTicks);
}

function worseOf(side: Side, oneTicks: Ticks, otherTicks: Ticks): Ticks {
  return side === Side.buy ? Math.max(oneTicks, otherTicks) : Math.min(oneTicks, otherTicks);
}

function slippedBy(side: Side, midTicks: number, millionths: number): Ticks {
  const costTicks = (midTicks * millionths) / 1e6;
  return side === Side.buy ? 0 - roundDown(0 - midTicks - costTicks) : roundDown(midTicks - costTicks);
}
