import type { CarryResult } from "../../performance/carry.ts";
import { type FigureRow, partRows } from "./part-rows.ts";

const PARTS = [
  ["funding", "Funding", "received, less what was paid"],
  ["basis", "Basis", "from the gap between the legs' prices"],
  ["fees", "Fees", "of all fills"],
  ["slippage", "Slippage", "with spread and impact"],
  ["unhedged", "Unhedged", "the gain on positions while they had no hedge"],
  ["other", "Other", "interest, borrowing, dividends and model calls"],
] as const;

export function carryRows(carry: CarryResult): FigureRow[] {
  const parts = PARTS.filter(([part]) => part !== "other" || carry.other !== 0);
  return partRows(
    parts.map(([part, name, remark]) => ({ name, remark, amount: carry[part] })),
    carry.profit,
  );
}
