import { sum } from "../../../core/statistics/descriptive.ts";
import { jackknifeValues } from "../../../core/statistics/jackknife.ts";
import { estimateAt } from "./estimate.ts";

/** An interval needs so many blocks with something in them. */
export const BLOCKS_MIN = 5;

/** One block's part of a ratio of two sums, such as profit over turnover. */
export interface Part {
  readonly amount: number;
  readonly weight: number;
}

export interface Interval {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

export function totalOf(parts: readonly Part[]): Part {
  return { amount: sum(parts.map((part) => part.amount)), weight: sum(parts.map((part) => part.weight)) };
}

/**
 * Values whose mean is the ratio and whose standard error is the jackknife's. Leaving out one block at a time keeps the
 * interval wide where a single block holds most of the turnover.
 */
export function pseudoValues(parts: readonly Part[]): number[] | undefined {
  const { amount, weight } = totalOf(parts);
  if (Number.isNaN(amount) || parts.filter((part) => part.weight > 0).length < BLOCKS_MIN) return undefined;
  const without = parts.map((part) => (amount - part.amount) / (weight - part.weight));
  return jackknifeValues(amount / weight, without);
}

export function intervalOf(values: readonly number[] | undefined, confidence: number): Interval | null {
  if (values === undefined) return null;
  const { mean, low, high } = estimateAt(confidence, values);
  return { mean, low, high };
}
