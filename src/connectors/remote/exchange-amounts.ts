import type { DecimalGrid } from "../../core/decimal.ts";
import { parseDecimal, powerOfTen } from "../../core/decimal.ts";
import type { Instrument } from "../../model/instrument.ts";

/** Finer than any amount of an exchange. */
export const FINEST_DECIMALS = 18;

/** The product of decimal texts in units of 10^-decimals, rounded to the nearest. */
export function nearestUnits(decimals: number, ...factors: readonly string[]): bigint {
  let [product, divisor] = [10n ** BigInt(decimals), 1n];
  for (const factor of factors) {
    const { units, scale } = parseDecimal(factor);
    product *= units;
    divisor *= 10n ** BigInt(scale);
  }
  return (2n * product + (product < 0n ? -divisor : divisor)) / (2n * divisor);
}

/** An amount in steps of a grid. One from before a change of the grid is rounded, and reconciliation shows the rest. */
export function nearestSteps(text: string, { scale, stepUnits }: DecimalGrid): number {
  return Math.round(Number(nearestUnits(scale, text)) / stepUnits);
}

export function decimalSum(...terms: readonly string[]): string {
  return finestText(terms.reduce((units, term) => units + nearestUnits(FINEST_DECIMALS, term), 0n));
}

/** Units of 10^-18 as the shortest decimal text. */
export function finestText(sum: bigint): string {
  const digits = String(sum < 0n ? -sum : sum).padStart(FINEST_DECIMALS + 1, "0");
  return `${sum < 0n ? "-" : ""}${digits.slice(0, -FINEST_DECIMALS)}.${digits.slice(-FINEST_DECIMALS)}`.replace(
    /\.?0*$/,
    "",
  );
}

/** Exchanges charge fees in fractions of a lot, so a desk that trades there counts both assets in finer units. */
export function withFeeUnits(instrument: Instrument): Instrument {
  const { baseDecimals, quoteDecimals, lotUnits, tickLotUnits, notionalUnitsMin } = instrument;
  const base = Math.max(0, Math.min(4, 8 - baseDecimals));
  const quote = Math.max(0, Math.min(4, 6 - quoteDecimals));
  return {
    ...instrument,
    baseDecimals: baseDecimals + base,
    lotUnits: lotUnits * powerOfTen(base),
    quoteDecimals: quoteDecimals + quote,
    tickLotUnits: tickLotUnits * powerOfTen(quote),
    notionalUnitsMin: notionalUnitsMin * powerOfTen(quote),
  };
}
