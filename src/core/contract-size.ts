import { pairKey } from "./symbol-spelling.ts";

/** So many of a coin, which an exchange quotes as one. */
export interface Bundle {
  readonly coin: string;
  readonly count: number;
}

const COUNT_FIRST = /^(100+|1M|k)([A-Z][A-Z\d]*)$/;
const COUNT_LAST = /^([A-Z]+)(1000+)$/;
const DOLLARS = /USD[TC]?$/;
const COUNTS: Readonly<Record<string, number>> = { "1M": 1e6, k: 1e3 };

/**
 * What an asset's name stands for. Exchanges list contracts on cheap coins by the thousand or the million: 1000PEPE,
 * 1MBABYDOGE, SHIB1000, kPEPE. Any other name, such as 1INCH, is one of itself.
 */
export function bundleOf(asset: string): Bundle {
  const first = COUNT_FIRST.exec(asset);
  if (first !== null) return { coin: first[2], count: COUNTS[first[1]] ?? Number(first[1]) };
  const last = COUNT_LAST.exec(asset);
  return last === null ? { coin: asset, count: 1 } : { coin: last[1], count: Number(last[2]) };
}

/** Like `pairKey`, and also equal for a coin and a contract on 1,000 of it. */
export function unbundledKey(symbol: string): string {
  const letters = pairKey(symbol.replace(/^k(?=[A-Z])/, ""));
  const [quote] = DOLLARS.exec(letters) ?? [""];
  return bundleOf(letters.slice(0, letters.length - quote.length)).coin + quote;
}

/** The power of ten that is nearest to a ratio above 0. */
export function nearestPowerOfTen(ratio: number): number {
  const [digits, exponent] = ratio.toExponential().split("e").map(Number);
  return Number(`1e${digits * digits < 10 ? exponent : exponent + 1}`);
}
