import type { Fractions } from "../apportion.ts";

/** A forecast of an event, backed by a stake. */
export interface Wager {
  /** From 0 to 1; it counts to a millionth. */
  readonly probability: number;
  /** A whole amount above 0. */
  readonly stake: number;
}

const STEPS = 1_000_000;

/**
 * The weighted-score mechanism (Lambert et al. 2008) with the Brier score: each player gains its stake times the amount
 * by which its score beats the stake-weighted mean. The gains sum to 0, nobody loses more than the stake, and the true
 * belief has the highest expected gain whatever the others say.
 * @throws {RangeError} for a probability or stake out of range
 */
export function wagerGains(wagers: readonly Wager[], outcome: 0 | 1): Fractions {
  const players = wagers.map(({ probability, stake }, index) => {
    if (!(probability >= 0 && probability <= 1 && Number.isSafeInteger(stake) && stake > 0))
      throw new RangeError(
        `wagers[${index}]: expected a probability from 0 to 1 and a whole stake above 0, found ${probability} and ${stake}`,
      );
    const miss = Math.round(probability * STEPS) - outcome * STEPS;
    return { stake: BigInt(stake), loss: BigInt(miss * miss) };
  });
  const stakes = players.reduce((sum, { stake }) => sum + stake, 0n);
  const losses = players.reduce((sum, { stake, loss }) => sum + stake * loss, 0n);
  return {
    numerators: players.map(({ stake, loss }) => stake * (losses - stakes * loss)),
    denominator: players.length === 0 ? 1n : stakes * BigInt(STEPS * STEPS),
  };
}
