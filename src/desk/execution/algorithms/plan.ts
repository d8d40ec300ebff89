import type { Lots, Nanos } from "../../../core/units.ts";
import { NS_PER_DAY } from "../../../core/units.ts";
import { hyperbolicHoldings } from "./almgren-chriss.ts";
import { addedUp, shareLots } from "./schedule.ts";
import type { Algorithm } from "../../model/parent-plan.ts";
import { roundDown } from "../../../core/nearly-whole.ts";

/** Parts of a large order at the most, and the longest time for them. */
export const SLICES_MAX = 100_000;
export const DURATION_NS_MAX: Nanos = 30 * NS_PER_DAY;

/** Whether an algorithm can be worked: agents may ask for anything. */
export function isWorkable(algorithm: Algorithm): boolean {
  if (algorithm.kind === "sweep") return true;
  const slices = slicesOf(algorithm);
  const isTimed = algorithm.durationNs >= slices && algorithm.durationNs <= DURATION_NS_MAX;
  if (!isTimed || !Number.isInteger(slices) || slices < 1 || slices > SLICES_MAX) return false;
  switch (algorithm.kind) {
    case "vwap": {
      const sum = algorithm.volumes.reduce((total, volume) => total + (volume >= 0 ? volume : Number.NaN), 0);
      return sum > 0 && sum <= VOLUME_MAX;
    }
    case "pov":
      return algorithm.share > 0 && algorithm.share <= 1;
    case "iceberg":
      return Number.isInteger(algorithm.displayLots) && algorithm.displayLots >= 1;
    case "shortfall":
      return algorithm.urgency >= 0 && algorithm.urgency <= URGENCY_MAX;
    case "twap":
      return true;
  }
}

/** Far above any volume in any unit, and far below where its product with an order's lots overflows. */
const VOLUME_MAX = 1e100;
/** Beyond it all is traded in the first slice, and a hyperbolic sine overflows. */
const URGENCY_MAX = 100;

export function slicesOf(algorithm: Algorithm): number {
  if (algorithm.kind === "sweep") return 1;
  return algorithm.kind === "vwap" ? algorithm.volumes.length : algorithm.slices;
}

/** A sweep has all the time that there is. */
export function durationOf(algorithm: Algorithm): Nanos {
  return algorithm.kind === "sweep" ? Infinity : algorithm.durationNs;
}

/** The market state from which a target is computed. */
export interface PlanProgress {
  /** Slices that are over. */
  readonly slice: number;
  readonly filledLots: Lots;
  /** Market volume since the order began, our own trades included. */
  readonly marketLots: number;
}

/** How much of the order should have been sent by the end of the slice that begins now. */
export type Target = (progress: PlanProgress) => Lots;

/**
 * An algorithm's target for an order of this size. All but percent-of-volume target the whole order in the last slice.
 */
export function targetOf(algorithm: Algorithm, lots: Lots): Target {
  switch (algorithm.kind) {
    case "twap":
      return scheduled(
        shareLots(
          lots,
          Array.from({ length: algorithm.slices }, () => 1),
        ),
      );
    case "vwap":
      return scheduled(shareLots(lots, algorithm.volumes));
    case "shortfall":
      return scheduled(shareLots(lots, frontLoaded(algorithm.slices, algorithm.urgency)));
    case "sweep":
      return () => lots;
    case "pov":
      return ({ marketLots }) => Math.min(lots, roundDown(marketLots * algorithm.share));
    case "iceberg":
      return ({ slice, filledLots }) =>
        slice >= algorithm.slices - 1 ? lots : Math.min(lots, filledLots + algorithm.displayLots);
  }
}

function scheduled(shares: readonly Lots[]): Target {
  const due = addedUp(shares);
  return ({ slice }) => due[Math.min(slice, due.length - 1)];
}

/** The share of each slice along the hyperbolic sine of that urgency. */
function frontLoaded(slices: number, urgency: number): readonly number[] {
  const holdings = hyperbolicHoldings(1, slices, urgency / slices);
  return Array.from({ length: slices }, (_, slice) => holdings[slice] - holdings[slice + 1]);
}
