import type { Lots, Ticks } from "../../core/units.ts";
import { restingStopOf } from "../model/contingent-order.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import { reachAt } from "../model/right-of-way.ts";

/**
 * Whether a position has lots that stay both at an exit's stop and at its take-profit. Reduce-only then does not tie the two
 * together: once one of them has filled, the other would close those lots.
 * @param exits all of the position's, this one included
 */
export function isOutlasted(exit: ContingentOrder, exits: Iterable<ContingentOrder>, positionLots: Lots): boolean {
  const { side } = exit.legs[0];
  const stopTicks = restingStopOf(exit)?.triggerTicks;
  const targetTicks = exit.legs.find((leg) => leg.triggerTicks === undefined)?.limitTicks;
  if (stopTicks === undefined || targetTicks === undefined) return false;

  let leavingLots = 0;
  for (const other of exits) {
    const prices = restingStopOf(other);
    const wholeTargetTicks = wholeTargetOf(other);
    const leavesByStop = prices !== undefined && reachAt(side, prices.triggerTicks) <= reachAt(side, stopTicks);
    const leavesByTarget =
      wholeTargetTicks !== undefined && reachAt(side, wholeTargetTicks) >= reachAt(side, targetTicks);
    if (leavesByStop || leavesByTarget) leavingLots += other.lots;
  }
  return leavingLots < positionLots;
}

/** The price of a take-profit that closes all of an exit's lots. */
function wholeTargetOf({ legs, slice, lots }: ContingentOrder): Ticks | undefined {
  const isPartial = (slice?.target?.lots ?? lots) < lots;
  return isPartial ? undefined : legs.find((leg) => leg.triggerTicks === undefined)?.limitTicks;
}
