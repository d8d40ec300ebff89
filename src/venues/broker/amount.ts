import { parseDecimal, powerOfTen } from "../../core/decimal.ts";

/** A price, quantity, rate or sum of money in units of 10^-8, Binance's finest. */
export type Amount = bigint;

export const DECIMALS = 8;
export const ONE: Amount = 100_000_000n;
export const ZERO_TEXT = "0.00000000";

const SCALES = [ONE, 10_000_000n, 1_000_000n, 100_000n, 10_000n, 1_000n, 100n, 10n, 1n];

/** Digits after the eighth decimal are dropped. */
export function amountOf(text: string): Amount {
  const short = shortAmountOf(text);
  if (short <= Number.MAX_SAFE_INTEGER) return BigInt(short);
  const { units, scale } = parseDecimal(text);
  return scale <= DECIMALS ? units * SCALES[scale] : amountOf(text.slice(0, DECIMALS - scale));
}

/** Most amounts fit into a number, which is much faster to read than a bigint. @returns NaN for the others */
export function shortAmountOf(text: string): number {
  let units = text === "" ? NaN : 0;
  let decimals = 0;
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (digit >= 0 && digit <= 9) units = 10 * units + digit;
    else if (text[at] === "." && decimals === 0 && at > 0 && at < text.length - 1) decimals = text.length - 1 - at;
    else return NaN;
  }
  return decimals <= DECIMALS ? units * powerOfTen(DECIMALS - decimals) : NaN;
}

export function amountText(amount: Amount, decimals = DECIMALS): string {
  if (amount === 0n && decimals === DECIMALS) return ZERO_TEXT;
  if (amount < 0n) return `-${amountText(-amount, decimals)}`;
  const digits = amount.toString().padStart(DECIMALS + 1, "0");
  const point = digits.length - DECIMALS;
  return decimals === 0 ? digits.slice(0, point) : `${digits.slice(0, point)}.${digits.slice(point, point + decimals)}`;
}

/** The product, rounded towards zero. */
export function times(one: Amount, other: Amount): Amount {
  return (one * other) / ONE;
}

/** The quotient, rounded towards zero; 0 if the divisor is 0. */
export function over(dividend: Amount, divisor: Amount): Amount {
  return divisor === 0n ? 0n : (dividend * ONE) / divisor;
}

export function larger(one: Amount, other: Amount): Amount {
  return one > other ? one : other;
}

export function smaller(one: Amount, other: Amount): Amount {
  return one < other ? one : other;
}

export function magnitude(amount: Amount): Amount {
  return larger(amount, -amount);
}

export function sumOf<Item>(items: Iterable<Item>, valueOf: (item: Item) => Amount): Amount {
  let sum = 0n;
  for (const item of items) sum += valueOf(item);
  return sum;
}
