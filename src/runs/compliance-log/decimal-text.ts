import { GRID_SCALE_MAX } from "../../core/decimal.ts";

const FORMAT = new Intl.NumberFormat("en-US", { useGrouping: false, maximumFractionDigits: GRID_SCALE_MAX });
/** A double has no more digits that can be trusted. */
const DIGITS = 15;

/** A number as a decimal of the log, which has neither an exponent nor the noise of binary fractions. */
export function decimalText(value: number): string {
  return FORMAT.format(Number(value.toPrecision(DIGITS)));
}
