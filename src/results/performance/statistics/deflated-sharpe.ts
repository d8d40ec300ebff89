import { normalQuantile } from "./normal.ts";
import type { SharpeEstimate } from "./probabilistic-sharpe.ts";
import { probabilisticSharpe } from "./probabilistic-sharpe.ts";

const EULER_GAMMA = 0.5772156649015329;

export interface TrialSpread {
  readonly trials: number;
  /** The sample variance of the trials' Sharpe ratios per period. */
  readonly variance: number;
}

/**
 * Deflated Sharpe ratio (Bailey and López de Prado 2014): the probability that the true ratio exceeds what the best
 * of N worthless variants would show.
 */
export function deflatedSharpe(estimate: SharpeEstimate, spread: TrialSpread): number | null {
  return probabilisticSharpe(estimate, expectedBestSharpe(spread));
}

/** √V · ((1 − γ) · Φ⁻¹(1 − 1/N) + γ · Φ⁻¹(1 − 1/(N·e))), and 0 for a single trial. */
export function expectedBestSharpe({ trials, variance }: TrialSpread): number {
  if (trials < 2) return 0;
  const best =
    (1 - EULER_GAMMA) * normalQuantile(1 - 1 / trials) + EULER_GAMMA * normalQuantile(1 - 1 / (trials * Math.E));
  return Math.sqrt(variance) * best;
}
