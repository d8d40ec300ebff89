import { isDeepStrictEqual } from "node:util";
import type { ExitChange, Exits } from "./steps.ts";
import { FEE_RATE, fractionOf, msOf } from "./steps.ts";

/** The part of a position that shares one set of exits. */
export interface Parcel {
  /** 1 if long, -1 if short. */
  readonly sign: number;
  qty: number;
  enteredQty: number;
  entryPrice: number;
  /** The last close before the position's first fill. */
  sinceMs: number;
  exits: Exits;
  targetsDone: number;
  /** Where a trail or a break-even has taken the stop. */
  earnedStop?: number | undefined;
  isTrailing?: boolean;
}

export interface Target {
  readonly price: number;
  readonly qty: number;
  readonly thenStop?: "entry" | undefined;
}

/** Fields that say the same thing, so that setting one removes the others. */
const RIVALS = [
  ["stopPrice", "stopLoss"],
  ["profitPrice", "takeProfit", "targets"],
];

export function stopOf(parcel: Parcel): number | undefined {
  const { stopPrice, stopLoss } = parcel.exits;
  const declared = stopLoss === undefined ? stopPrice : parcel.entryPrice * (1 - parcel.sign * fractionOf(stopLoss));
  return highest(parcel.sign, [declared, parcel.earnedStop]);
}

/** Those that are still to come, the nearest first. */
export function targetsOf(parcel: Parcel, nowMs: number): Target[] {
  const { profitPrice, takeProfit, targets } = parcel.exits;
  const gain =
    typeof takeProfit === "object"
      ? Object.entries(takeProfit).findLast(([age]) => msOf(age) <= Math.max(0, nowMs - parcel.sinceMs))?.[1]
      : takeProfit;
  const whole = gain ?? profitPrice;
  const coming: Exits["targets"] = whole === undefined ? (targets ?? []).slice(parcel.targetsDone) : [{ at: whole }];
  return coming.map(({ at, share = 1, thenStop }) => ({
    price: typeof at === "number" ? at : priceOfGain(parcel, at),
    qty: Math.min(parcel.qty, share * parcel.enteredQty),
    thenStop,
  }));
}

/** The times at which its age changes something. */
export function deadlinesOf({ exits: { takeProfit, holdMax }, sinceMs }: Parcel): number[] {
  const ages = typeof takeProfit === "object" ? Object.keys(takeProfit) : [];
  return [...ages, holdMax ?? "0m"].filter((age) => age !== "0m").map((age) => sinceMs + msOf(age));
}

export function follow(parcel: Parcel, price: number): void {
  const { trail, trailAfter } = parcel.exits;
  if (trail === undefined) return;
  parcel.isTrailing ||= trailAfter === undefined || parcel.sign * (price - priceOfGain(parcel, trailAfter)) >= 0;
  const distance = typeof trail === "number" ? trail : price * fractionOf(trail);
  if (parcel.isTrailing) earnStop(parcel, price - parcel.sign * distance);
}

export function earnStop(parcel: Parcel, price: number): void {
  parcel.earnedStop = highest(parcel.sign, [parcel.earnedStop, price]);
}

/** Saying the same again changes nothing. */
export function changeExits(parcel: Parcel, change: ExitChange): void {
  const before = parcel.exits;
  parcel.exits = changed(before, change);
  if ("stopPrice" in change && change.stopPrice !== before.stopPrice) {
    parcel.earnedStop = undefined;
    parcel.isTrailing = false;
  }
  const sharesOf = ({ targets = [] }: Exits): string => targets.map(({ share }) => share).join();
  if (sharesOf(before) === sharesOf(parcel.exits)) return;
  parcel.targetsDone = 0;
  parcel.enteredQty = parcel.qty;
}

export function areAlike(a: Parcel, b: Parcel): boolean {
  return isDeepStrictEqual(a.exits, b.exits) && a.earnedStop === b.earnedStop && a.targetsDone === b.targetsDone;
}

export function isBare({ exits, earnedStop }: Parcel): boolean {
  return earnedStop === undefined && Object.keys(exits).every((field) => field === "afterFees");
}

export function changed(exits: Exits, change: ExitChange): Exits {
  const replaced = new Set(RIVALS.filter((fields) => fields.some((field) => field in change)).flat());
  const kept = Object.entries(exits).filter(([field]) => !replaced.has(field) && !(field in change));
  return Object.fromEntries([...kept, ...Object.entries(change).filter(([, value]) => value !== null)]);
}

/** The highest price for a sign of 1, and the lowest for -1. */
export function highest(sign: number, prices: readonly (number | undefined)[]): number | undefined {
  return prices
    .filter((price) => price !== undefined)
    .sort((a, b) => sign * (b - a))
    .at(0);
}

export function priceOfGain({ sign, entryPrice, exits }: Parcel, gain: string): number {
  const fee = exits.afterFees === true ? sign * FEE_RATE : 0;
  return (entryPrice * (1 + fee) * (1 + sign * fractionOf(gain))) / (1 - fee);
}
