import type { DecimalGrid } from "../core/decimal.ts";
import { decimalGrid, isDecimalText, parseDecimal, parseOnGrid } from "../core/decimal.ts";
import { errorMessage, type Problem, UserError } from "../core/errors.ts";
import type { Lots, Ticks, Units } from "../core/units.ts";
import { INT32_MAX } from "../core/units.ts";

/** The highest price, in ticks: books use the number above it internally. */
export const PRICE_TICKS_MAX = INT32_MAX - 1;

/** Whether a number is a valid price: whole ticks from 1 on. */
export function isPrice(ticks: number): boolean {
  return Number.isInteger(ticks) && ticks >= 1 && ticks <= PRICE_TICKS_MAX;
}

/** The same for an instrument that may have a wider range. */
export function isPriceOf({ priceTicksMin = 1, priceTicksMax = PRICE_TICKS_MAX }: Instrument, ticks: number): boolean {
  return Number.isInteger(ticks) && ticks >= priceTicksMin && ticks <= priceTicksMax;
}

const MILLIONTHS_PER_PERCENT = 10_000;

/** A user's specification of an instrument. Decimal numbers are text, so that they are exact. */
export interface InstrumentSpec {
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
  /** Smallest step of the price, such as "0.01". */
  readonly tick: string;
  /** Smallest step of the quantity, such as "1" or "0.00001". */
  readonly lot: string;
  /** What a price of 1 is worth for a quantity of 1, such as "50" for ES. */
  readonly multiplier?: string | undefined;
  /** The least decimals of its money, where fees need more than tick times lot has. */
  readonly moneyDecimals?: number | undefined;
  readonly minQty?: string | undefined;
  readonly maxQty?: string | undefined;
  /** Minimum price times quantity of a priced order. */
  readonly minNotional?: string | undefined;
  /** Largest distance of a limit price from the last price, in percent with at most 4 decimals; no band if left out. */
  readonly bandPercent?: number | undefined;
  /** Centre of the band before the first trade. */
  readonly referencePrice?: string | undefined;
  /** No book of ours matches it, so lots may exceed 32 bits, and amounts 2^53 units. */
  readonly isExternal?: true | undefined;
}

/** An instrument in the market's units: ticks, lots, and the smallest units of its two assets. */
export interface Instrument {
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
  /** Decimals of the quote asset's smallest unit: those of tick times lot. */
  readonly quoteDecimals: number;
  /** Decimals of the base asset's smallest unit: those of the lot. */
  readonly baseDecimals: number;
  /** One tick times one lot, in the quote asset's smallest unit. */
  readonly tickLotUnits: Units;
  /** One lot, in the base asset's smallest unit. */
  readonly lotUnits: Units;
  readonly qtyLotsMin: Lots;
  readonly qtyLotsMax: Lots;
  readonly notionalUnitsMin: Units;
  /** 0: no band. */
  readonly bandMillionths: number;
  /** 0: none. */
  readonly referencePriceTicks: Ticks;
  readonly isExternal?: true;
  /** 1 if left out. It is part of `tickLotUnits`. */
  readonly multiplier?: number;
  /** Set if `moneyDecimals` has raised `quoteDecimals`. */
  readonly hasFineMoney?: true;
  /** On bars, prices may exceed 32 bits and fall to 0 or below. */
  readonly priceTicksMin?: Ticks;
  readonly priceTicksMax?: Ticks;
}

/**
 * Validates a specification and converts it.
 * @throws {UserError} with every problem, each under its path
 */
export function createInstrument(spec: InstrumentSpec): Instrument {
  const problems: Problem[] = [];
  const problem = (path: string, message: string): unknown => problems.push({ path, message });
  for (const field of ["symbol", "base", "quote"] as const) {
    if (spec[field].trim() === "") problem(field, "expected a name, found none");
  }
  if (spec.base === spec.quote) problem("quote", `base and quote are both ${spec.base}; expected two assets`);
  const tick = grid(spec.tick, "tick", problems);
  const lot = grid(spec.lot, "lot", problems);
  const multiplier = grid(spec.multiplier ?? "1", "multiplier", problems);
  const bandMillionths = bandOf(spec.bandPercent ?? 0, problems);
  // All other fields need a valid tick and lot.
  if (tick === undefined || lot === undefined || multiplier === undefined) throw fail(spec.symbol, problems);

  const count = (field: "minQty" | "maxQty" | "referencePrice", on: DecimalGrid, range: Range): number => {
    const text = spec[field];
    if (text === undefined) return range.otherwise;
    const { min, max, otherwise } = range;
    try {
      const steps = parseOnGrid(text, on);
      if (steps >= min && steps <= max) return steps;
      problem(field, `expected ${min} to ${max} steps of ${on.text}, found ${steps}`);
    } catch (error) {
      problem(field, errorMessage(error));
    }
    return otherwise;
  };
  const lotsMax = spec.isExternal === true ? Number.MAX_SAFE_INTEGER : INT32_MAX;
  const qtyLotsMin = count("minQty", lot, { min: 1, max: lotsMax, otherwise: 1 });
  const qtyLotsMax = count("maxQty", lot, { min: qtyLotsMin, max: lotsMax, otherwise: lotsMax });
  const referencePriceTicks = count("referencePrice", tick, { min: 1, max: PRICE_TICKS_MAX, otherwise: 0 });
  const tickLotUnits = BigInt(tick.stepUnits) * BigInt(lot.stepUnits) * BigInt(multiplier.stepUnits);
  if (tickLotUnits > BigInt(INT32_MAX)) {
    problem("tick", `tick times lot is ${tickLotUnits} of the quote's smallest unit; expected at most ${INT32_MAX}`);
  }
  const gridDecimals = tick.scale + lot.scale + multiplier.scale;
  const quoteDecimals = Math.max(gridDecimals, spec.moneyDecimals ?? 0);
  const notionalUnitsMin = spec.minNotional === undefined ? 0 : notionalOf(spec.minNotional, quoteDecimals, problems);
  if (notionalUnitsMin > Number.MAX_SAFE_INTEGER && spec.isExternal !== true)
    problem("minNotional", `expected at most 2^53 of the quote's smallest unit, found ${BigInt(notionalUnitsMin)}`);
  if (problems.length > 0) throw fail(spec.symbol, problems);
  return {
    symbol: spec.symbol,
    base: spec.base,
    quote: spec.quote,
    tick,
    lot,
    quoteDecimals,
    baseDecimals: lot.scale,
    tickLotUnits: Number(tickLotUnits * 10n ** BigInt(quoteDecimals - gridDecimals)),
    lotUnits: lot.stepUnits,
    qtyLotsMin,
    qtyLotsMax,
    notionalUnitsMin,
    bandMillionths,
    referencePriceTicks,
    ...(multiplier.text !== "1" && { multiplier: Number(multiplier.text) }),
    ...(quoteDecimals > gridDecimals && { hasFineMoney: true }),
    ...(spec.isExternal && { isExternal: true }),
  };
}

interface Range {
  readonly min: number;
  readonly max: number;
  /** The default. */
  readonly otherwise: number;
}

function grid(text: string, field: string, problems: Problem[]): DecimalGrid | undefined {
  try {
    return decimalGrid(text);
  } catch (error) {
    problems.push({ path: field, message: errorMessage(error) });
    return undefined;
  }
}

/**
 * Converts a percentage to millionths. A finer one is an error, because it would be rounded to another band or to
 * none.
 */
function bandOf(percent: number, problems: Problem[]): number {
  const millionths = Math.round(percent * MILLIONTHS_PER_PERCENT);
  const isWhole = Math.abs(percent * MILLIONTHS_PER_PERCENT - millionths) < 1e-6;
  if (!(percent >= 0 && percent <= 100 && isWhole)) {
    problems.push({ path: "bandPercent", message: `expected 0 to 100 with at most 4 decimals, found ${percent}` });
  }
  return millionths;
}

/** Converts a minimum to units of 10^-decimals, rounded up. */
function notionalOf(text: string, decimals: number, problems: Problem[]): number {
  if (!isDecimalText(text) || text.startsWith("-")) {
    problems.push({
      path: "minNotional",
      message: `expected a decimal number of at least 0, found ${JSON.stringify(text)}`,
    });
    return 0;
  }
  const { units, scale } = parseDecimal(text);
  const shifted = units * 10n ** BigInt(Math.max(0, decimals - scale));
  const divisor = 10n ** BigInt(Math.max(0, scale - decimals));
  return Number((shifted + divisor - 1n) / divisor);
}

function fail(symbol: string, problems: readonly Problem[]): UserError {
  return new UserError(`instrument ${symbol} cannot be listed`, { problems });
}
