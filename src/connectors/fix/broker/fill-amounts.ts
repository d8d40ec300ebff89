import type { ExchangeFee, ExchangeFill, InstrumentFilters } from "../../connector.ts";
import { decimalSum, FINEST_DECIMALS, nearestUnits } from "../../remote/exchange-amounts.ts";
import { productOf } from "../fix-symbols.ts";

/** The sum of an instrument's fills. */
export interface Tally {
  readonly qty: string;
  /** As if contracts were paid for in full. */
  readonly cash: string;
  readonly lastPrice: string;
}

export const NO_FILLS: Tally = { qty: "0", cash: "0", lastPrice: "0" };

export function minus(amount: string, ...others: readonly string[]): string {
  return decimalSum(amount, ...others.map((other) => productOf("-1", other)));
}

export function tallyAfter(tally: Tally, fill: ExchangeFill, { quote, multiplier = "1" }: InstrumentFilters): Tally {
  const qty = fill.side === "buy" ? fill.qty : minus("0", fill.qty);
  const fees = [fill, ...(fill.otherFees ?? [])].flatMap(({ fee, feeAsset }) => (feeAsset === quote ? fee : []));
  const cash = minus(tally.cash, productOf(qty, fill.price, multiplier), ...fees);
  return { qty: decimalSum(tally.qty, qty), cash, lastPrice: fill.price };
}

/** The trade that undoes a fill, and returns its fees. */
export function undone(fill: ExchangeFill): ExchangeFill {
  const refund = ({ fee, feeAsset }: ExchangeFee): ExchangeFee => ({ fee: minus("0", fee), feeAsset });
  return {
    ...fill,
    ...refund(fill),
    ...(fill.otherFees && { otherFees: fill.otherFees.map(refund) }),
    side: fill.side === "buy" ? "sell" : "buy",
  };
}

/** An average lies between two ticks. These one or two trades on the grid come to the same quantity and value. */
export function tradesWorth(
  { qty, value }: Record<"qty" | "value", string>,
  { tick, lot }: InstrumentFilters,
): Pick<ExchangeFill, "qty" | "price">[] {
  const lots = nearestUnits(FINEST_DECIMALS, qty) / nearestUnits(FINEST_DECIMALS, lot);
  const step = nearestUnits(FINEST_DECIMALS, tick, lot);
  const steps = (nearestUnits(FINEST_DECIMALS, value) + step / 2n) / step;
  if (lots <= 0n || steps < lots) return [];
  return [lots - (steps % lots), steps % lots]
    .map((count, above) => ({
      qty: productOf(String(count), lot),
      price: productOf(String(steps / lots + BigInt(above)), tick),
    }))
    .filter((trade) => trade.qty !== "0");
}
