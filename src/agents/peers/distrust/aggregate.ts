/**
 * The mean without the `liarsMax` lowest and highest values. That many liars cannot move it out of the honest range.
 * @returns undefined unless there are more than twice as many values
 */
export function trimmedMean(values: readonly number[], liarsMax: number): number | undefined {
  // NaN has no place in an order, so it is trimmed as an extreme.
  const sorted = values.map((value) => (Number.isNaN(value) ? Infinity : value)).sort((a, b) => a - b);
  if (sorted.length <= 2 * liarsMax) return undefined;
  const kept = sorted.slice(liarsMax, sorted.length - liarsMax);
  const mean = kept.reduce((sum, value) => sum + value / kept.length, 0);
  // Rounding must not leave the range either.
  return Math.min(Math.max(mean, kept[0]), kept[kept.length - 1]);
}

/** Stays within the honest range for any minority of liars. @returns undefined if there are no values */
export function median(values: readonly number[]): number | undefined {
  return trimmedMean(values, Math.max(0, (values.length - 1) >> 1));
}
