import type { DeskSpec } from "./desk-schema.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";

/** Budgets such as 0.1 + 0.2 may exceed their sum by this share. */
const ROUNDING = 1e-12;

/** The strategies' budgets must fit into the desk's, and leave something to the other strategies. Paths begin at the desk. */
export function checkBudgets({ budget, strategies }: DeskSpec, names: readonly string[]): Finding[] {
  if (budget === undefined) return [];
  const funded = strategies.filter((strategy) => strategy.budget !== undefined);
  const sum = funded.reduce((all, { budget: own = 0 }) => all + own, 0);
  const path = ["strategies"];
  if (sum > budget * (1 + ROUNDING)) {
    const found = Number(sum.toPrecision(12));
    return [{ path, message: `expected budgets of at most the desk's ${budget} in all, found ${found}` }];
  }
  const unfunded = names.find((name) => !funded.some((strategy) => strategy.name === name));
  if (unfunded === undefined || sum < budget * (1 - ROUNDING)) return [];
  return [{ path, message: `the budgets take all of the desk's ${budget}, and leave nothing to ${unfunded}` }];
}

/** The `capital` and `leverage` of a user's agents must agree with the budgets around them. */
export function checkMoneyOfAgents({ desks, agents }: Scenario): Finding[] {
  return agents.flatMap(({ name, desk: deskName, strategy = name, capital, leverage = 1 }, at): Finding[] => {
    const desk = desks.find((each) => each.name === deskName);
    if (desk === undefined) return [];
    const hasOwnBudget = desk.strategies.some((each) => each.name === strategy && each.budget !== undefined);
    if (hasOwnBudget && capital !== undefined) {
      const message = `expected none, since ${strategy} has a budget for all its agents`;
      return [{ path: ["agents", at, "capital"], message }];
    }
    if (hasOwnBudget || desk.budget === undefined || leverage <= 1) return [];
    const message = `expected at most 1 on a desk with a budget, unless the desk's strategies give ${strategy} a budget of its own`;
    return [{ path: ["agents", at, "leverage"], message }];
  });
}
