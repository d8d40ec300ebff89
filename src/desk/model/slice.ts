import { roundDown } from "../../core/nearly-whole.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { areEqualExits, changedExits, exitAtGain, fixedStopOf, isTrailing, priceAtGain, trailedStop } from "./exits.ts";
import type { Direction, ExitChange, Exits, PartialTarget } from "./exits.ts";
import type { ExitReason } from "./order-label.ts";

/** Shares such as 0.1 + 0.2 + 0.7 may miss their sum by this much. */
export const SHARE_ROUNDING = 1e-9;

/** Lots of a position that leave by the same exits. */
export interface Slice {
  readonly id: number;
  readonly lots: Lots;
  /** As they were asked for; empty for bare lots. */
  readonly exits: Exits;
  /** The average. */
  readonly entryTicks: number;
  /** What the shares of partial targets refer to. */
  readonly enteredLots: Lots;
  /** How many partial targets are done, and what the next one has sold. */
  readonly targetsDone: number;
  readonly takenLots: Lots;
  /** Where the stop has trailed to. */
  readonly trailedTicks?: Ticks | undefined;
  readonly breakEvenTicks?: Ticks | undefined;
  /** Why its lots are offered at the market, until they are gone. */
  readonly fired?: ExitReason | undefined;
}

export interface Level {
  readonly ticks: Ticks;
  readonly reason: ExitReason;
}

export interface TargetLevel extends Level {
  readonly lots: Lots;
}

export function newSlice(id: number, { lots, entryTicks, exits }: Pick<Slice, "lots" | "entryTicks" | "exits">): Slice {
  return { id, lots, exits, entryTicks, enteredLots: lots, targetsDone: 0, takenLots: 0 };
}

/** Whether nothing will ever close it. */
export function isBare({ exits, trailedTicks, breakEvenTicks, fired }: Slice): boolean {
  const stop = exits.stopTicks ?? exits.lossShare ?? trailedTicks ?? breakEvenTicks;
  const target = exits.profitTicks ?? exits.gains ?? exits.partials;
  return (stop ?? target ?? exits.holdMs ?? fired) === undefined && !isTrailing(exits);
}

/** The nearest of its stop-loss, its break-even stop and its trailing stop. */
export function stopLevelOf(slice: Slice, direction: Direction): Level | undefined {
  const { exits, entryTicks, breakEvenTicks, trailedTicks } = slice;
  // Programs know a plain trail by an amount as a `stop`.
  const isPlainTrail = exits.trailTicks !== undefined && exits.trailGain === undefined;
  const fixed = nearer(undefined, fixedStopOf(direction, entryTicks, exits), "stop", direction);
  const raised = nearer(fixed, breakEvenTicks, "breakEven", direction);
  return nearer(raised, trailedTicks, isPlainTrail ? "stop" : "trailingStop", direction);
}

function nearer(
  known: Level | undefined,
  ticks: Ticks | undefined,
  reason: ExitReason,
  direction: Direction,
): Level | undefined {
  if (ticks === undefined) return known;
  return known === undefined || direction * (ticks - known.ticks) > 0 ? { ticks, reason } : known;
}

/** The take-profit that comes next. */
export function targetLevelOf(slice: Slice, direction: Direction, ageMs: number): TargetLevel | undefined {
  const { exits, entryTicks, targetsDone } = slice;
  const partial = exits.partials?.at(targetsDone);
  const gain = partial?.gain ?? exits.gains?.findLast((step) => step.ageMs <= ageMs)?.gain;
  const ticks =
    gain === undefined ? (partial ?? exits).profitTicks : exitAtGain(direction, entryTicks, gain, exits.feeRate);
  if (ticks === undefined) return undefined;
  if (partial === undefined) return { ticks, lots: slice.lots, reason: "takeProfit" };
  return { ticks, lots: Math.min(slice.lots, lotsLeftOfTarget(slice)), reason: `target${targetsDone + 1}` };
}

/** Infinity for a target that takes all that is left. */
function lotsLeftOfTarget({ exits: { partials = [] }, targetsDone, enteredLots, takenLots }: Slice): Lots {
  const shares = sharesOf(partials.slice(0, targetsDone + 1));
  if (shares.reduce((sum, share) => sum + share, 0) >= 1 - SHARE_ROUNDING) return Infinity;
  return Math.max(1, roundDown(shares[targetsDone] * enteredLots) - takenLots);
}

function sharesOf(targets: readonly PartialTarget[] = []): number[] {
  return targets.map(({ share = 1 }) => share);
}

/** Counts a fill of its take-profit towards the present partial target. */
export function afterTargetFill(slice: Slice, filledLots: Lots, direction: Direction): Slice {
  const target = slice.exits.partials?.at(slice.targetsDone);
  if (target === undefined) return slice;
  if (filledLots < lotsLeftOfTarget(slice)) return { ...slice, takenLots: slice.takenLots + filledLots };
  const done = { ...slice, targetsDone: slice.targetsDone + 1, takenLots: 0 };
  if (target.thenStop === undefined) return done;
  const evenTicks = priceAtGain(direction, slice.entryTicks, 0, slice.exits.feeRate);
  const isNearer = slice.breakEvenTicks === undefined || direction * (evenTicks - slice.breakEvenTicks) > 0;
  return isNearer ? { ...done, breakEvenTicks: evenTicks } : done;
}

/** @returns the same slice if this price does not move its stop */
export function afterPrice(slice: Slice, bestTicks: Ticks, direction: Direction): Slice {
  const { exits, entryTicks, trailedTicks, fired } = slice;
  if (fired !== undefined || !isTrailing(exits)) return slice;
  const ticks = trailedStop(direction, bestTicks, exits);
  if (trailedTicks !== undefined)
    return direction * (ticks - trailedTicks) > 0 ? { ...slice, trailedTicks: ticks } : slice;
  const fromTicks =
    exits.trailGain === undefined ? bestTicks : priceAtGain(direction, entryTicks, exits.trailGain, exits.feeRate);
  return direction * (bestTicks - fromTicks) >= 0 ? { ...slice, trailedTicks: ticks } : slice;
}

/**
 * Applies `setExits`. A strategy may repeat that call at every bar, so only another stop price takes a raised stop back, and
 * only other shares start the partial targets anew.
 */
export function afterChange(slice: Slice, change: ExitChange, priceTicks: Ticks, direction: Direction): Slice {
  const exits = changedExits(slice.exits, change);
  const isStopMoved = change.stopTicks !== undefined && change.stopTicks !== slice.exits.stopTicks;
  const hasNewTargets =
    exits.partials !== slice.exits.partials &&
    sharesOf(exits.partials).join() !== sharesOf(slice.exits.partials).join();
  const changed = {
    ...slice,
    exits,
    ...(isStopMoved && { trailedTicks: undefined, breakEvenTicks: undefined }),
    ...(hasNewTargets && { enteredLots: slice.lots, targetsDone: 0, takenLots: 0 }),
  };
  const trailsNow = isTrailing(change) || isStopMoved || stopLevelOf(changed, direction) === undefined;
  return trailsNow ? afterPrice(changed, priceTicks, direction) : changed;
}

/** The first slice, with the lots of the second. */
export function joined(slice: Slice, other: Slice): Slice {
  const lots = slice.lots + other.lots;
  return {
    ...slice,
    lots,
    entryTicks: slice.entryTicks + ((other.entryTicks - slice.entryTicks) * other.lots) / lots,
    enteredLots: slice.enteredLots + other.enteredLots,
    takenLots: slice.takenLots + other.takenLots,
  };
}

/** Whether two slices have the same exits, and have come equally far with them. */
export function areAlike(one: Slice, other: Slice): boolean {
  return (
    (one.fired ?? other.fired) === undefined &&
    one.trailedTicks === other.trailedTicks &&
    one.breakEvenTicks === other.breakEvenTicks &&
    one.targetsDone === other.targetsDone &&
    areEqualExits(one.exits, other.exits)
  );
}
