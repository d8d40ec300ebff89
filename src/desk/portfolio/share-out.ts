/**
 * Allocates an amount in proportion to signed weights, as funding falls on long and short positions: one side pays what
 * the other receives.
 *
 * Shares are rounded towards 0 and the remainder goes to the first, so that they add up exactly. If the weights add up
 * to 0, the first takes all.
 */
export function shareOut(units: bigint, weights: readonly bigint[]): readonly bigint[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0n);
  const shares = weights.map((weight) => (total === 0n ? 0n : (units * weight) / total));
  shares[0] += units - shares.reduce((sum, share) => sum + share, 0n);
  return shares;
}
