import type { Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";

/** The ways out of a position; the first one reached applies. Losses and gains are fractions of the average entry price. */
export interface Exits {
  /** A stop: below a purchase, above a sale. When it is reached, the position is closed at the market. */
  readonly stopTicks?: Ticks;
  readonly lossShare?: number;
  /** The stop follows the best price since at this distance, and never goes back. */
  readonly trailTicks?: Ticks;
  /** The same distance, as a fraction of the best price. */
  readonly trailShare?: number;
  /** The gain from which the stop trails. */
  readonly trailGain?: number;
  /** A take-profit: rests at the venue at this price. */
  readonly profitTicks?: Ticks;
  /** A take-profit by the position's age, youngest first. */
  readonly gains?: readonly GainStep[];
  /** Take-profits that are reached one after the other. */
  readonly partials?: readonly PartialTarget[];
  /** Gains count net of this fee on the entry and on the exit. */
  readonly feeRate?: number;
  /** The age at which the position is closed at the market. */
  readonly holdMs?: number;
}

export interface GainStep {
  readonly ageMs: number;
  readonly gain: number;
}

/** It has either a gain or a price. */
export interface PartialTarget {
  readonly gain?: number;
  readonly profitTicks?: Ticks;
  /** Of the lots that have entered; all that is left if left out. */
  readonly share?: number;
  readonly thenStop?: "entry";
}

/** Null removes a part. */
export type ExitChange = { readonly [Field in keyof Exits]?: Exits[Field] | null };

/** 1 for a long position, -1 for a short one. */
export type Direction = 1 | -1;

/** The fields of one part stand for one thing, so each replaces the others. */
const PARTS: readonly (readonly (keyof Exits)[])[] = [
  ["stopTicks", "lossShare"],
  ["trailTicks", "trailShare"],
  ["profitTicks", "gains", "partials"],
  ["trailGain"],
  ["feeRate"],
  ["holdMs"],
];
const FIELDS = PARTS.flat();

export function changedExits(exits: Exits, change: ExitChange): Exits {
  const merged: ExitChange = { ...exits, ...change };
  const changed: Record<string, unknown> = {};
  for (const field of Object.keys(merged) as (keyof Exits)[]) {
    const isReplaced =
      !(field in change) && PARTS.some((part) => part.includes(field) && part.some((each) => each in change));
    if (merged[field] !== null && !isReplaced) changed[field] = merged[field];
  }
  return changed;
}

export function areEqualExits(one: Exits, other: Exits): boolean {
  return FIELDS.every(
    (field) => one[field] === other[field] || JSON.stringify(one[field]) === JSON.stringify(other[field]),
  );
}

export function isTrailing({ trailTicks, trailShare }: ExitChange): boolean {
  return typeof (trailTicks ?? trailShare) === "number";
}

export function directionOfSide(entrySide: Side): Direction {
  return entrySide === Side.buy ? 1 : -1;
}

/** The initial stop for an entry at this price; undefined if there is none. */
export function stopOf(entrySide: Side, entryTicks: Ticks, exits: Exits): Ticks | undefined {
  const direction = directionOfSide(entrySide);
  const fixedTicks = fixedStopOf(direction, entryTicks, exits);
  if (fixedTicks !== undefined || !isTrailing(exits) || exits.trailGain !== undefined) return fixedTicks;
  return trailedStop(direction, entryTicks, exits);
}

/** The stop-loss before any trail. */
export function fixedStopOf(direction: Direction, entryTicks: number, exits: Exits): Ticks | undefined {
  return exits.lossShare === undefined ? exits.stopTicks : exitAtGain(direction, entryTicks, 0 - exits.lossShare);
}

/** Where a trail puts the stop while this is the best price. */
export function trailedStop(
  direction: Direction,
  bestTicks: Ticks,
  { trailTicks, trailShare = 0 }: { readonly trailTicks?: Ticks | undefined; readonly trailShare?: number },
): Ticks {
  const distanceTicks = trailTicks ?? Math.max(1, Math.round(Math.abs(bestTicks) * trailShare));
  return keptPositive(bestTicks - direction * distanceTicks, bestTicks);
}

/** The nearest tick at which a position has this gain, after a fee on both sides. */
export function priceAtGain(direction: Direction, entryTicks: number, gain: number, feeRate = 0): Ticks {
  const factor = ((1 + direction * gain) * (1 + direction * feeRate)) / (1 - direction * feeRate);
  return keptPositive(Math.round(entryTicks + Math.abs(entryTicks) * (factor - 1)), entryTicks);
}

/** As `priceAtGain`, but a gain or loss that would round to the entry's tick lies one tick beyond that. */
export function exitAtGain(direction: Direction, entryTicks: number, gain: number, feeRate = 0): Ticks {
  const ticks = priceAtGain(direction, entryTicks, gain, feeRate);
  // After fees, a sale at the entry price is a loss already.
  const isLossByFees = gain < 0 && feeRate > 0;
  if (ticks !== Math.round(entryTicks) || isLossByFees) return ticks;
  return keptPositive(ticks + direction * Math.sign(gain), entryTicks);
}

/** The reverse of `priceAtGain`. */
export function gainAt(direction: Direction, prices: { entry: number; exit: number }, feeRate: number): number {
  const paid = prices.entry + direction * feeRate * Math.abs(prices.entry);
  const received = prices.exit - direction * feeRate * Math.abs(prices.exit);
  return (direction * (received - paid)) / Math.abs(paid);
}

/** Only a market that trades at or below 0 has exits there. */
function keptPositive(ticks: Ticks, marketTicks: number): Ticks {
  return marketTicks > 0 ? Math.max(1, ticks) : ticks;
}
