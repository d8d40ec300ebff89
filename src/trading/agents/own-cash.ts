import type { Units } from "../../core/units.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { DeskEquity } from "../../desk/monitor/desk-equity.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { ownBudgetOf } from "../../desk/risk/budget.ts";
import { inProportion } from "../../desk/strategies/swarm-capital.ts";
import type { DeskOptions } from "../desk-options.ts";

interface Books {
  readonly path: OrderPath;
  readonly equity: DeskEquity;
}

/** What an agent has received less what it has paid, in the reporting asset. */
export function cashFlowOf({ path, equity }: Books, agent: number): Units {
  let flow = equity.profitOf(agent);
  for (const [market, position] of path.portfolio.subAccounts[agent].positions.entries()) {
    if (position.lots === 0) continue;
    const ticks = equity.exitTicksOf(market)[position.lots > 0 ? 0 : 1];
    // The profit counts a position without a price at its cost.
    const units = ticks === 0 ? position.cashUnits - position.realizedUnits("average") : -position.valueUnits(ticks);
    flow += path.risk.desk.valuation.worthOf(position.listed.quoteAsset, Number(units)) ?? 0;
  }
  return flow;
}

/** The cash that the accounts would hold had no agent traded. What the owner got for other coins does not count. */
export function startingCashOf(books: Books): Units {
  const { portfolio, risk } = books.path;
  let cash = 0;
  for (const balances of portfolio.balances)
    for (const [asset, units] of balances) if (asset === risk.desk.valuation.reportingAsset) cash += Number(units);
  for (const agent of portfolio.subAccounts.keys())
    cash -= Math.max(cashFlowOf(books, agent), agent === HOUSE ? 0 : -Infinity);
  return cash;
}

/** An agent's part of that: its strategy's budget, or else what the budgets of the other strategies leave. */
export function startingCashFor(books: Books, agent: number): Units {
  const { desk } = books.path.risk;
  const ofDesk = Math.min(startingCashOf(books), desk.budget?.units ?? Infinity);
  const own = ownBudgetOf(desk, agent);
  if (own !== undefined) return Math.min(ofDesk, own.units);
  const setAside = desk.strategyBudgets.reduce((sum, budget) => sum + (budget?.units ?? 0), 0);
  return setAside === 0 ? ofDesk : Math.max(0, ofDesk - setAside);
}

/** A member's part, by weight, of what the accounts lack of a swarm's budget. */
export function lackingCashFor(books: Books & { readonly options: DeskOptions }, agent: number): Units {
  const { budgetUnits = 0, swarm, roster } = books.options;
  const weights = swarm?.members.map(({ weight }) => weight) ?? [];
  const lackingUnits = Math.max(0, Math.round(budgetUnits - startingCashOf(books)));
  return inProportion(lackingUnits, weights)[roster.strategyOf[agent]];
}
