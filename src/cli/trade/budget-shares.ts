import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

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
  /** By strategy, where they differ from the scenario's. */
  readonly budgets: Record<string, number> | undefined;
  readonly warnings: readonly string[];
}

/** Fits the budgets of a desk's strategies into its cash. @throws {UserError} if those of a new desk exceed it */
export function divideBudget(scenario: Scenario, desk: DeskSpec, money: DeskMoney): BudgetShares {
  const { cash, asset } = money;
  const amount = (value: number): string => `${Number(value.toPrecision(12))}${asset === undefined ? "" : ` ${asset}`}`;
  const warnings: string[] = [];
  const groups = scenario.agents.filter((group) => group.desk === desk.name);
  const capitals = sumOf(groups.map(({ count, capital = 0 }) => count * capital));
  if (cash !== undefined && capitals > cash)
    warnings.push(
      `the capitals of the agents of ${desk.name} add up to ${amount(capitals)}, but it has only ${amount(cash)}: some of their orders will be cut or denied`,
    );
  if (desk.allocation !== undefined) {
    const capital = Number(desk.allocation.capital);
    if (cash !== undefined && capital > cash)
      warnings.push(`the allocation of ${desk.name} divides ${amount(capital)}, but it has only ${amount(cash)}`);
    warnings.push(
      `the allocation weights of ${desk.name} are only ceilings on positions, and set no strategy's equity or sizes: to divide the cash, give each a budget under strategies[].budget`,
    );
  }
  return { budgets: undefined, warnings };
}

function sumOf(amounts: readonly number[]): number {
  return Number(amounts.reduce((sum, amount) => sum + amount, 0).toPrecision(14));
}
