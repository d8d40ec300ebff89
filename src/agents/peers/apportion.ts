import { assert } from "../../core/assert.ts";

/** Exact amounts with a common, positive denominator. */
export interface Fractions {
  readonly numerators: readonly bigint[];
  readonly denominator: bigint;
}

/** Rounds fractions whose sum is whole, and keeps that sum. The largest remainders round up; in a tie, the first. */
export function apportion({ numerators, denominator }: Fractions): number[] {
  const rests = numerators.map((numerator) => ((numerator % denominator) + denominator) % denominator);
  const amounts = numerators.map((numerator, index) => Number((numerator - rests[index]) / denominator));
  const left = rests.reduce((sum, rest) => sum + rest, 0n);
  assert(left % denominator === 0n, "the fractions add up to a whole number");
  const ranked = [...rests.keys()].sort((a, b) => Number(rests[b] - rests[a]));
  for (const index of ranked.slice(0, Number(left / denominator))) amounts[index]++;
  return amounts;
}
