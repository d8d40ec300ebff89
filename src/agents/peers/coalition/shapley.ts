import type { Fractions } from "../apportion.ts";

/** The work doubles with each member. */
export const MEMBERS_MAX = 12;

/**
 * Each member's marginal contribution, averaged over all orders of joining (Shapley 1953), as exact fractions.
 * @param worthOf the whole-number worth of a non-empty subset, in which bit i stands for member i
 * @throws {RangeError} for more than twelve members
 */
export function shapleyValues(members: number, worthOf: (subset: number) => number): Fractions {
  if (!Number.isInteger(members) || members < 1 || members > MEMBERS_MAX)
    throw new RangeError(`shapleyValues: expected 1 to ${MEMBERS_MAX} members, found ${members}`);
  const factorials = [1n];
  for (let n = 1; n <= members; n++) factorials.push(factorials[n - 1] * BigInt(n));
  const worths = Array.from({ length: 1 << members }, (_, subset) => (subset === 0 ? 0n : BigInt(worthOf(subset))));
  const sizes = new Uint8Array(worths.length);
  const numerators = Array.from({ length: members }, () => 0n);
  for (let subset = 0; subset < worths.length - 1; subset++) {
    sizes[subset] = sizes[subset >> 1] + (subset & 1);
    const orders = factorials[sizes[subset]] * factorials[members - sizes[subset] - 1];
    for (let member = 0; member < members; member++)
      numerators[member] += orders * (worths[subset | (1 << member)] - worths[subset]);
  }
  return { numerators, denominator: factorials[members] };
}
