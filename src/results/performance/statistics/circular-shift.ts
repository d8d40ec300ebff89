/** Longer series are shifted in larger steps, which keeps the cost linear in their length. */
const SHIFTS_MAX = 2_500;

/**
 * A permutation test of timing. It rotates the positions against the market's returns, and gives the share of
 * rotations, including none, whose Sharpe ratio is at least as high: a p-value. Costs are ignored.
 */
export function circularShiftTest(series: {
  readonly weights: readonly number[];
  readonly returns: readonly number[];
}): number {
  const weights = Float64Array.from(series.weights);
  const twice = Float64Array.from([...series.returns, ...series.returns]);
  const step = Math.ceil(weights.length / SHIFTS_MAX);
  const actual = score(weights, twice);
  let asGood = 0;
  for (let shift = 0; shift < weights.length; shift += step)
    if (score(weights, twice.subarray(shift)) >= actual - 1e-12) asGood++;
  return asGood / Math.ceil(weights.length / step);
}

/** Σr / √Σr² rises with the Sharpe ratio. */
function score(weights: Float64Array, returns: Float64Array): number {
  let total = 0;
  let squares = 0;
  for (let day = 0; day < weights.length; day++) {
    const earned = weights[day] * returns[day];
    total += earned;
    squares += earned * earned;
  }
  return squares === 0 ? 0 : total / Math.sqrt(squares);
}
