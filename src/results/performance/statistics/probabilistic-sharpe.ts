import { ratio } from "../../../core/statistics/descriptive.ts";
import { standardMoment } from "./moments.ts";
import { normalCdf, normalQuantile } from "./normal.ts";
import { sharpe } from "./sharpe.ts";

/** A Sharpe ratio per period (not per year), with uncorrected moments. A normal distribution has a kurtosis of 3. */
export interface SharpeEstimate {
  readonly sharpe: number;
  readonly periods: number;
  readonly skew: number;
  readonly kurtosis: number;
}

export function estimateSharpe(returns: readonly number[]): SharpeEstimate | null {
  const perPeriod = sharpe(returns, 1);
  if (perPeriod === null) return null;
  return {
    sharpe: perPeriod,
    periods: returns.length,
    skew: standardMoment(returns, 3),
    kurtosis: standardMoment(returns, 4),
  };
}

/**
 * Probabilistic Sharpe ratio (Bailey and López de Prado 2012): the probability that the true ratio exceeds SR*,
 * Φ((SR − SR*) · √(n − 1) / √(1 − g3·SR + (g4 − 1)/4 · SR²)).
 */
export function probabilisticSharpe(estimate: SharpeEstimate, reference: number): number | null {
  const z = ratio(estimate.sharpe - reference, sharpeError(estimate));
  return z === null ? null : normalCdf(z);
}

/** The standard error of the ratio, per period. */
export function sharpeError(estimate: SharpeEstimate): number {
  return Math.sqrt(varianceFactor(estimate) / (estimate.periods - 1));
}

/** Minimum track record length, from the same paper: the periods needed to show SR > SR* with 95% confidence. */
export function periodsNeeded(estimate: SharpeEstimate, reference: number): number {
  return 1 + varianceFactor(estimate) * (normalQuantile(0.95) / (estimate.sharpe - reference)) ** 2;
}

function varianceFactor({ sharpe: sr, skew, kurtosis }: SharpeEstimate): number {
  return Math.max(0, 1 - skew * sr + ((kurtosis - 1) / 4) * sr * sr);
}
