/** The relative error that a few float64 operations can add up to. */
const ERROR_MAX = 4 * Number.EPSILON;

/**
 * The whole number that a product or quotient of decimals has missed by rounding error alone; any other value unchanged.
 * 0.57 * 100 is 56.99999999999999 in float64, and must not be rounded down to 56.
 */
export function snapToWhole(value: number): number {
  const whole = Math.round(value);
  return Math.abs(value - whole) <= Math.abs(whole) * ERROR_MAX ? whole : value;
}

/** Rounds a product or quotient of decimals down. */
export function roundDown(value: number): number {
  return Math.floor(snapToWhole(value));
}
