import { mean, populationCovariance, populationVariance } from "../../core/statistics/descriptive.ts";

// Moments are those of the population: sums are divided by the number of values. Too few values give NaN.

export function autocorrelations(values: readonly number[], lags: readonly number[]): number[] {
  const centre = mean(values);
  const centred = Float64Array.from(values, (value) => value - centre);
  const productAt = (lag: number): number => {
    let total = 0;
    for (let i = lag; i < centred.length; i++) total += centred[i] * centred[i - lag];
    return total;
  };
  const squares = productAt(0);
  return lags.map((lag) => productAt(lag) / squares);
}

export function excessKurtosis(values: readonly number[]): number {
  const centre = mean(values);
  return mean(values.map((value) => (value - centre) ** 4)) / populationVariance(values) ** 2 - 3;
}

/** Hill's (1975) estimate of the tail index, from the largest 5 % of the values. */
export function hillIndex(values: readonly number[]): number {
  const falling = values.toSorted((a, b) => b - a);
  const count = Math.floor(values.length / 20);
  return 1 / mean(falling.slice(0, count).map((value) => Math.log(value / falling[count])));
}

/** The exponent of a power law through the points, by least squares on their logarithms; NaN unless all are positive. */
export function powerLawExponent(xs: readonly number[], ys: readonly number[]): number {
  const logs = xs.map(Math.log);
  return populationCovariance(logs, ys.map(Math.log)) / populationVariance(logs);
}
