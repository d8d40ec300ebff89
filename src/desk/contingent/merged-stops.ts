import type { Ticks } from "../../core/units.ts";
import { isStopped } from "../model/contingent-order.ts";
import { reachAt } from "../model/right-of-way.ts";
import type { WantedStop } from "./wanted-stop.ts";

/**
 * Merges neighbouring stops until there are no more than the exchange takes. A merged stop rests at the farthest price of its
 * lots, so that none is sold before its own stop is reached. The merges that move the fewest lots the least come first.
 * @param nearestFirst in the order in which the price would meet them
 * @returns them in the same order. Where no more can be merged, there are still too many.
 */
export function mergedStops(nearestFirst: readonly WantedStop[], stopsMax: number): readonly WantedStop[] {
  const stops = [...nearestFirst];
  // A stop that has been reached is not placed again.
  let excess = stops.filter(({ exit }) => !isStopped(exit)).length - stopsMax;
  for (; excess > 0; excess--) {
    const pair = cheapestPair(stops);
    if (pair === undefined) break;
    const { nearer, farther } = pair;
    const limitTicks = tighterLimit(stops[nearer], stops[farther]);
    const stop = { ...stops[farther].stop, limitTicks, targetTicks: undefined };
    const lots = stops[nearer].lots + stops[farther].lots;
    const exits = [...stops[farther].exits, ...stops[nearer].exits];
    stops[farther] = { exit: stops[farther].exit, exits, stop, lots, isMerged: true };
    stops.splice(nearer, 1);
  }
  return stops;
}

/** The places of the two stops whose merging would cost the least in a fall. */
function cheapestPair(stops: readonly WantedStop[]): { nearer: number; farther: number } | undefined {
  let cheapest: { nearer: number; farther: number } | undefined;
  let leastCost = Infinity;
  // The stops of exits and a strategy's own stop orders are reported differently, so each kind merges with its like.
  const lastOfKind = new Map<string, number>();
  for (const [farther, wanted] of stops.entries()) {
    if (isStopped(wanted.exit)) continue;
    const kind = `${wanted.exit.slice === undefined} ${wanted.stop.limitTicks === undefined}`;
    const nearer = lastOfKind.get(kind);
    lastOfKind.set(kind, farther);
    if (nearer === undefined || !couldTrade(stops[nearer], wanted)) continue;
    const cost = stops[nearer].lots * Math.abs(stops[nearer].stop.triggerTicks - wanted.stop.triggerTicks);
    if (cost > leastCost) continue;
    leastCost = cost;
    cheapest = { nearer, farther };
  }
  return cheapest;
}

/** No lot of a merged stop-limit may trade beyond its own limit. */
function tighterLimit({ exit, stop: one }: WantedStop, { stop: other }: WantedStop): Ticks | undefined {
  const { side } = exit.legs[0];
  return reachAt(side, one.limitTicks) < reachAt(side, other.limitTicks) ? one.limitTicks : other.limitTicks;
}

/** A stop-limit whose limit lies before its trigger would rest instead of trading, and so protect neither's lots. */
function couldTrade(nearer: WantedStop, farther: WantedStop): boolean {
  const { side } = nearer.exit.legs[0];
  return reachAt(side, tighterLimit(nearer, farther)) > reachAt(side, farther.stop.triggerTicks);
}
