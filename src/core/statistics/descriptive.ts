/** A smaller deviation is rounding noise, and counts as zero. */
export const DEVIATION_MIN = 1e-12;

/** Adds from first to last. Stored results depend on that order. */
export function sum(values: readonly number[]): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

/** NaN without values. */
export function mean(values: readonly number[]): number {
  return sum(values) / values.length;
}

/** The mean for results that are stored as JSON, which has no NaN. */
export function meanOrNull(values: readonly number[]): number | null {
  return values.length === 0 ? null : mean(values);
}

/** The variance with n − 1. NaN for fewer than two values. */
export function sampleVariance(values: readonly number[]): number {
  return values.length < 2 ? NaN : centredProducts(values, values) / (values.length - 1);
}

/** The variance with n. */
export function populationVariance(values: readonly number[]): number {
  return populationCovariance(values, values);
}

export function populationCovariance(x: readonly number[], y: readonly number[]): number {
  return centredProducts(x, y) / x.length;
}

/** The sample standard deviation, with n − 1. NaN for fewer than two values. */
export function deviation(values: readonly number[]): number {
  const result = Math.sqrt(sampleVariance(values));
  return result < DEVIATION_MIN ? 0 : result;
}

/** Pearson's coefficient. NaN for fewer than two pairs. */
export function correlation(x: readonly number[], y: readonly number[]): number {
  return ratio(centredProducts(x, y), (x.length - 1) * deviation(x) * deviation(y)) ?? NaN;
}

/** Interpolates linearly between order statistics, as numpy does by default. */
export function quantile(values: readonly number[], share: number): number | null {
  if (values.length === 0) return null;
  const sorted = Float64Array.from(values).toSorted();
  const rank = share * (sorted.length - 1);
  const below = Math.floor(rank);
  return sorted[below] + (rank - below) * (sorted[Math.ceil(rank)] - sorted[below]);
}

/** A quotient, or null where it is undefined. */
export function ratio(numerator: number, denominator: number): number | null {
  const quotient = numerator / denominator;
  return Number.isFinite(quotient) ? quotient : null;
}

/** The sum of (x − mean of x)(y − mean of y). */
function centredProducts(x: readonly number[], y: readonly number[]): number {
  const meanX = mean(x);
  const meanY = x === y ? meanX : mean(y);
  let total = 0;
  for (let at = 0; at < x.length; at++) total += (x[at] - meanX) * (y[at] - meanY);
  return total;
}
