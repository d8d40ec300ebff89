import { firstFrom } from "../../core/first-from.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { heldAfterEach } from "../../results/performance/held-quantity.ts";
import type { TrackFill, TrackRecord } from "../../results/performance/track-record.ts";

/** A position has swung if the smaller of two sizes is at most this share of the larger. */
const SWING_RATIO = 0.8;
/** A position below this share of the main instrument's average one cannot move the result, and counts as flat. */
const DUST_SHARE = 0.02;

/** Both are negative when short. */
interface Size {
  readonly qty: number;
  /** The value at the fill, as a share of the equity. */
  readonly weight: number;
}

/** One instrument's position from a fill to the next. */
export interface HeldPosition extends Size {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Counts the moments at which a run opened a position, reversed one, or built one up again after cutting it.
 * Rebalancing and averaging down continue a bet, and a basket that is bought at once is one bet.
 */
export function countBets(record: TrackRecord): number {
  const byInstrument = positionsOf(record);
  const mainWeight = Math.max(0, ...byInstrument.map((positions) => meanWeight(positions, record)));
  const times = byInstrument.flatMap((positions) => betTimes(positions, DUST_SHARE * mainWeight));
  return new Set(times).size;
}

/** By instrument, then in time order. */
export function positionsOf(record: TrackRecord): HeldPosition[][] {
  const byInstrument = Map.groupBy(record.fills, ({ instrument }) => instrument);
  return Array.from(byInstrument.values(), (fills) => positionsAfter(fills, record));
}

/** The share of the equity in these positions, long or short, averaged over the whole run. */
export function meanWeight(positions: readonly HeldPosition[], { startMs, endMs }: TrackRecord): number {
  return sum(positions.map(({ fromMs, toMs, weight }) => Math.abs(weight) * (toMs - fromMs))) / (endMs - startMs);
}

function positionsAfter(fills: readonly TrackFill[], { daily, endMs }: TrackRecord): HeldPosition[] {
  const positions: HeldPosition[] = [];
  const held = heldAfterEach(fills);
  for (const [at, fill] of fills.entries()) {
    const { timeMs, price, pointValue = 1, splitFactor = 1 } = fill;
    const qty = held[at];
    const next = fills.at(at + 1);
    const wasNeverAtRisk = next?.timeMs === timeMs && next.price === price;
    if (wasNeverAtRisk) continue;

    const equity = daily.equity[Math.max(0, firstFrom(daily.timeMs, timeMs + 1) - 1)];
    const value = qty * splitFactor * Math.abs(price) * pointValue;
    positions.push({ fromMs: timeMs, toMs: next?.timeMs ?? endMs, qty, weight: equity > 0 ? value / equity : 0 });
  }
  return positions;
}

function betTimes(positions: readonly HeldPosition[], dustWeight: number): number[] {
  const times: number[] = [];
  /** The largest size of the present bet or, once that is cut, the smallest since. */
  let extreme: Size | undefined;
  let isCut = false;
  for (const position of positions) {
    if (Math.abs(position.weight) <= dustWeight) {
      extreme = undefined;
    } else if (extreme === undefined || extreme.qty * position.qty < 0 || (isCut && isFarBelow(extreme, position))) {
      times.push(position.fromMs);
      extreme = position;
      isCut = false;
    } else {
      isCut ||= isFarBelow(position, extreme);
      const isLong = position.qty > 0;
      const further = isLong === isCut ? Math.min : Math.max;
      extreme = { qty: further(extreme.qty, position.qty), weight: further(extreme.weight, position.weight) };
    }
  }
  return times;
}

/** Prices alone change the weight, and rebalancing changes only the quantity. A decision changes both. */
function isFarBelow(smaller: Size, larger: Size): boolean {
  return smaller.weight / larger.weight <= SWING_RATIO && smaller.qty / larger.qty <= SWING_RATIO;
}
