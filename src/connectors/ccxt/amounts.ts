import type { MarketInterface } from "ccxt";
import { z } from "zod";
import { plainDecimal } from "../../core/plain-decimal.ts";
import type { ExchangeFee, ExchangeFill, PriceBand } from "../connector.ts";
import { FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";

/** The shortest decimal text of a number, which restores up to 15 digits that ccxt has parsed into a float. */
export function decimalOf(value: string | number | undefined): string {
  const text = plainDecimal(String(value));
  if (text === undefined) throw new Error(`expected a number, found ${JSON.stringify(value)}`);
  return text;
}

export const amount = z.union([z.string(), z.number()]).transform((value) => decimalOf(value));

export const positiveAmount = amount.refine((text) => Number(text) > 0, "expected more than 0");

export const unixMs = positiveAmount.transform(Number);

/** Exchanges leave an amount empty where it does not apply, such as the price of a market order. */
export const amountOrZero = z.preprocess((value) => (value === "" ? 0 : (value ?? 0)), amount);

export const side = z
  .string()
  .toLowerCase()
  .pipe(z.enum(["buy", "sell"]));

/** A price band as OKX and Bybit state it. The limits are empty where none applies. */
export const bandOf = z
  .object({ buyLmt: amountOrZero, sellLmt: amountOrZero })
  .transform(({ buyLmt, sellLmt }): PriceBand | undefined =>
    buyLmt === "0" ? undefined : { lowestSell: sellLmt, highestBuy: buyLmt },
  );

export function feesOf(fees: readonly ExchangeFee[]): Pick<ExchangeFill, "fee" | "feeAsset" | "otherFees"> {
  const [first = { fee: "0", feeAsset: "" }, ...otherFees] = fees.filter(({ fee }) => fee !== "0");
  return { ...first, ...(otherFees.length > 0 && { otherFees }) };
}

export function negated(text: string): string {
  return decimalOf(text.startsWith("-") ? text.slice(1) : `-${text}`);
}

/** Converts a quantity from the exchange's unit, which may be contracts, to the base asset. */
export function baseQty(market: MarketInterface, qty: string | number | undefined): string {
  if (market.contract !== true) return decimalOf(qty);
  return decimalOf(
    `${nearestUnits(FINEST_DECIMALS, decimalOf(qty), decimalOf(market.contractSize))}e-${FINEST_DECIMALS}`,
  );
}

/** The inverse of `baseQty`. */
export function exchangeQty(market: MarketInterface, qty: string): string {
  return market.contract === true ? quotient(qty, decimalOf(market.contractSize)) : decimalOf(qty);
}

export function quotient(dividend: string, divisor: string): string {
  const units = nearestUnits(2 * FINEST_DECIMALS, dividend) / nearestUnits(FINEST_DECIMALS, divisor);
  return decimalOf(`${units}e-${FINEST_DECIMALS}`);
}

/** A positive amount as a whole number of steps. */
export function onGrid(text: string, step: string, way: "down" | "up"): string {
  const [units, stepUnits] = [text, step].map((each) => nearestUnits(FINEST_DECIMALS, each));
  return decimalOf(`${((units + (way === "up" ? stepUnits - 1n : 0n)) / stepUnits) * stepUnits}e-${FINEST_DECIMALS}`);
}
