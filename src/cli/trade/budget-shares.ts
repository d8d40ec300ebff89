import { UserError } from "../../core/errors.ts";
import { sumOfAmounts, sumOfBudgets } from "../../world/scenario/check-budgets.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

/** Of a desk's budget, the strategies that have none of their own must be left something. */
const SHARE_BESIDE_UNFUNDED = 0.999;

interface DeskMoney {
  /** The budget that the desk is to have. */
  readonly budget: number | undefined;
  /** That, or else what its account is said to hold. */
  readonly cash: number | undefined;
  /** What the scenario itself gives the desk. */
  readonly ofFile: number | undefined;
  readonly asset: string | undefined;
  readonly isNew: boolean;
}

interface BudgetShares {
  /** By strategy. */
  readonly budgets: Record<string, number>;
  readonly warnings: readonly string[];
}

/** Fits the budgets of a desk's strategies into its cash. @throws {UserError} if those of a new desk exceed it */
export function divideBudget(scenario: Scenario, desk: DeskSpec, money: DeskMoney): BudgetShares {
  const { budget, cash = Infinity, ofFile, isNew } = money;
  const warnings = doubtsAbout(scenario, desk, money);
  // A swarm divides the budget itself.
  if (desk.swarm !== undefined) return { budgets: {}, warnings };
  const stated = new Map(desk.strategies.flatMap(({ name, budget: own }) => (own === undefined ? [] : [[name, own]])));
  const sum = sumOfBudgets(desk);
  // Budgets that divide all of the scenario's cash divide `--cash` alike.
  const followsCash = sum === ofFile;
  if (sum > cash && !followsCash) {
    const found = `the budgets of the strategies of ${desk.name} add up to ${amountText(sum, money)}, but it has only ${amountText(cash, money)}`;
    if (isNew) throw new UserError(`${found}: lower them, or give it more cash`);
    warnings.push(budget === undefined ? found : `${found}: each is cut in proportion`);
  }
  if (budget === undefined) return { budgets: {}, warnings };

  const names = new Set(
    groupsOf(scenario).flatMap(({ spec }) => (spec.desk === desk.name ? (spec.strategy ?? spec.name) : [])),
  );
  const unfunded = [...names].filter((name) => !stated.has(name));
  const budgets = new Map(stated);
  // Only a strategy with a budget of its own may borrow against the desk's.
  for (const name of unfunded) {
    const groups = scenario.agents.filter(
      (group) => group.desk === desk.name && (group.strategy ?? group.name) === name,
    );
    if (groups.every(({ leverage = 1 }) => leverage <= 1)) continue;
    const capital = sumOfAmounts(groups.map(({ count, capital: own = Number.NaN }) => count * own));
    budgets.set(name, capital || (sum < budget ? budget - sum : budget) / unfunded.length);
    if (sumOfAmounts(groups.map(({ count }) => count)) > 1)
      warnings.push(
        `the agents of ${name} have leverage, so they share one budget, and each counts all of it as its equity`,
      );
  }
  const room = budgets.size < names.size ? SHARE_BESIDE_UNFUNDED * budget : budget;
  const total = sumOfAmounts(budgets.values());
  const factor = total >= budget || followsCash ? room / total : 1;
  return { budgets: Object.fromEntries(Array.from(budgets, ([name, own]) => [name, own * factor])), warnings };
}

/** `capital` and `allocation` bound nothing by themselves, so they are no reason to refuse a start. */
function doubtsAbout(scenario: Scenario, { name, allocation, strategies }: DeskSpec, money: DeskMoney): string[] {
  const { cash = Infinity } = money;
  const doubts: string[] = [];
  const groups = scenario.agents.filter(({ desk }) => desk === name);
  const capitals = sumOfAmounts(groups.map(({ count, capital = 0 }) => count * capital));
  const only = `but it has only ${amountText(cash, money)}`;
  if (capitals > cash)
    doubts.push(
      `the capitals of the agents of ${name} add up to ${amountText(capitals, money)}, ${only}: whoever orders last may find none left`,
    );
  if (allocation === undefined) return doubts;
  const capital = Number(allocation.capital);
  if (capital > cash) doubts.push(`the allocation of ${name} divides ${amountText(capital, money)}, ${only}`);
  if (strategies.every(({ budget }) => budget === undefined))
    doubts.push(
      `the allocation weights of ${name} are only ceilings on positions, and set neither equity nor sizes: to divide the cash, use strategies[].budget`,
    );
  return doubts;
}

function amountText(amount: number, { asset }: DeskMoney): string {
  return asset === undefined ? String(amount) : `${amount} ${asset}`;
}
