/** Programs print a tiny number with an exponent, as in `1e-7%`. */
const PERCENTAGE = /^(-?(?:\d+(?:\.\d*)?|\.\d+))(?:e(-\d+))? ?%$/;

export interface Percentage {
  /** The number before the sign: 0.7 for "0.7%". */
  readonly percent: number;
  /** The float64 that is nearest to a hundredth of it: 0.007, which `0.7 / 100` misses by one bit. */
  readonly fraction: number;
}

/** Reads a text such as "2%", "-0.5 %" or "1e-7%". Undefined for any other. */
export function parsePercentage(text: string): Percentage | undefined {
  const match = PERCENTAGE.exec(text);
  if (match === null) return undefined;
  const [, digits, exponent = "0"] = match;
  return { percent: Number(`${digits}e${exponent}`), fraction: Number(`${digits}e${BigInt(exponent) - 2n}`) };
}
