import { sum } from "../../../core/statistics/descriptive.ts";
import { jackknifeValues } from "../../../core/statistics/jackknife.ts";
import { CONFIDENCE, estimateAt } from "../../../runs/performance/statistics/estimate.ts";
import type { Compared, Interval } from "./panel-result.ts";

/** An interval needs so many blocks with something in them. */
export const BLOCKS_MIN = 5;
const DIFFERENCE_CONFIDENCE = 0.99;

/** One block's part of a ratio of two sums, such as profit over turnover. */
export interface Part {
  readonly amount: number;
  readonly weight: number;
}

/** Compares a ratio in two markets, over the same blocks. An empty list stands for too little data. */
export function compareRatios(parts: Readonly<Record<"real" | "twin", readonly Part[]>>): Compared {
  const real = pseudoValues(parts.real);
  const twin = pseudoValues(parts.twin);
  const differences = real && twin?.map((value, block) => value - real[block]);
  return {
    real: intervalOf(real, CONFIDENCE),
    twin: intervalOf(twin, CONFIDENCE),
    difference: intervalOf(differences, DIFFERENCE_CONFIDENCE),
  };
}

/**
 * Values whose mean is the ratio and whose standard error is the jackknife's. Leaving out one block at a time keeps the
 * interval wide where a single block holds most of the turnover.
 */
function pseudoValues(parts: readonly Part[]): number[] | undefined {
  const amount = sum(parts.map((part) => part.amount));
  const weight = sum(parts.map((part) => part.weight));
  if (Number.isNaN(amount) || parts.filter((part) => part.weight > 0).length < BLOCKS_MIN) return undefined;
  const without = parts.map((part) => (amount - part.amount) / (weight - part.weight));
  return jackknifeValues(amount / weight, without);
}

function intervalOf(values: readonly number[] | undefined, confidence: number): Interval | null {
  if (values === undefined) return null;
  const { mean, low, high } = estimateAt(confidence, values);
  return { mean, low, high };
}
