import { sum } from "../../../core/statistics/descriptive.ts";
import type { CarryResult } from "../../performance/carry.ts";
import { moneyText, numberText, signed } from "../../performance/figure-text.ts";

const PARTS = [
  ["funding", "Funding", "received, less what was paid"],
  ["basis", "Basis", "from the gap between the legs' prices"],
  ["fees", "Fees", "of all fills"],
  ["slippage", "Slippage", "with spread and impact"],
  ["unhedged", "Unhedged", "rests, and all else without an opposite leg"],
  ["other", "Other", "interest, borrowing, dividends and model calls"],
] as const;

/** A name, a value and a remark for each part, and last for their sum. The largest part takes the rounding. */
export function carryRows(carry: CarryResult): [string, string, string][] {
  const parts = PARTS.filter(([part]) => part !== "other" || carry.other !== 0);
  const decimals = moneyText(carry.profit).split(".")[1].length;
  const rounded = (amount: number): number => Number(amount.toFixed(decimals));
  const textOf = (amount: number): string => signed(numberText(amount, decimals));
  const amounts = parts.map(([part]) => rounded(carry[part]));
  const sizes = amounts.map((amount) => Math.abs(amount));
  amounts[sizes.indexOf(Math.max(...sizes))] += rounded(carry.profit) - sum(amounts);
  const rows = parts.map(([, name, remark], at): [string, string, string] => [name, textOf(amounts[at]), remark]);
  return [...rows, ["Profit", textOf(carry.profit), "their sum"]];
}
