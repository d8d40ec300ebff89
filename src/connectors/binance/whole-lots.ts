import type { DecimalGrid } from "../../core/decimal.ts";
import { DecimalError, parseOnGrid } from "../../core/decimal.ts";
import type { Lots } from "../../core/units.ts";

/** Lots have become coarser over the years, and old orders keep what is finer: that part cannot be traded any more. */
export function wholeLots(text: string, lot: DecimalGrid): Lots {
  try {
    return parseOnGrid(text, lot);
  } catch (error) {
    if (!(error instanceof DecimalError) || error.code !== "off-grid") throw error;
    return Math.floor(Number(text) / Number(lot.text));
  }
}
