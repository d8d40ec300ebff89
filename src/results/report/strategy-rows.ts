import type { DeskSummary } from "../summary/desk-summary.ts";
import { countText, grouped } from "../../core/grouped.ts";

export const STRATEGY_HEAD = ["strategy", "", "P&L", "orders", "filled", "slippage", "errors"];

/** How the switches of a desk's strategies stand, why, and how each has done since. */
export function strategyRows({ strategies }: Pick<DeskSummary, "strategies">): readonly (readonly string[])[] {
  return strategies.map((strategy) => [
    strategy.name,
    strategy.reason === undefined ? strategy.state : `${strategy.state}: ${strategy.reason}`,
    grouped(strategy.profit),
    countText(strategy.orders),
    share(strategy.fillRatePercent, "%"),
    share(strategy.slippageBps, "bp"),
    share(strategy.errorRatePercent, "%"),
  ]);
}

function share(value: number | undefined, unit: string): string {
  return value === undefined ? "-" : `${value.toFixed(2)} ${unit}`;
}
