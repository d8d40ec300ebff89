import { sum } from "../../core/statistics/descriptive.ts";
import { ownBudgetIn } from "../risk/budget.ts";
import { capitalOffsets } from "../risk/loss-limit.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { ScopeResult } from "./standings.ts";

/**
 * The money that a desk's strategies trade with, as their loss limits count it: their budget and their profit, without
 * the owner's other coins. Several strategies that are no swarm have no common peak, so their drawdowns are added up.
 */
export function ownMoneyOf(desk: RiskDesk): ScopeResult {
  const { equity, scopes } = desk;
  const swarm = scopes.find("swarm", "swarm");
  const own = swarm === undefined ? scopes.all.filter(({ kind }) => kind === "strategy") : [swarm];
  const offsets = capitalOffsets(desk);
  // A scope without a budget of its own trades with the whole capital, which the others' budgets are part of.
  const withWhole = own.find((scope) => ownBudgetIn(desk, scope) === undefined);
  const capitalUnits = sum((withWhole === undefined ? own : [withWhole]).map(({ number }) => offsets[number]));
  const profitUnits = sum(own.map(({ number }) => equity.equity(number)));
  return {
    equityUnits: capitalUnits + profitUnits,
    dailyLossUnits: Math.max(0, sum(own.map(({ number }) => equity.dayStart(number))) - profitUnits),
    drawdownUnits: sum(own.map(({ number }) => equity.drawdown(number))),
  };
}
