/** Beyond this, Φ is 0 or 1 to fifteen decimals. */
const Z_MAX = 8;

/** The standard normal distribution, to about 1e-15: Φ(z) = ½ + φ(z) · (z + z³/3 + z⁵/(3·5) + …). */
export function normalCdf(z: number): number {
  if (Math.abs(z) > Z_MAX) return z < 0 ? 0 : 1;
  let series = z;
  for (let term = z, odd = 3; Math.abs(term) > 1e-17 * Math.abs(series); odd += 2) {
    term *= (z * z) / odd;
    series += term;
  }
  return Math.min(1, Math.max(0, 0.5 + (series * Math.exp((-z * z) / 2)) / Math.sqrt(2 * Math.PI)));
}

/** Φ⁻¹, by bisection. */
export function normalQuantile(probability: number): number {
  let z = 0;
  for (let step = Z_MAX / 2; step > 1e-16; step /= 2) z += normalCdf(z) < probability ? step : -step;
  return z;
}
