import { followsRules, Rules } from "../core/rules.ts";
import type { BarOptions } from "./bar-types.ts";

/** Whether files are read as their sources mean them. Stored backtests of earlier rules need what was read then. */
export function readsAsMeant({ isLegacy, rules }: Pick<BarOptions, "isLegacy" | "rules">): boolean {
  return isLegacy !== true && followsRules(rules, Rules.tradingDays);
}
