import { UserError } from "../../core/errors.ts";
import type { DeskSpec } from "./desk-schema.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";
import { evidentAsset, statedCash } from "./stated-cash.ts";

/** Budgets that take just all of the desk's would leave its other strategies idle without a word. Paths begin at the desk. */
export function checkBudgets(desk: DeskSpec, names: readonly string[]): Finding[] {
  const { budget = Infinity, strategies } = desk;
  const unfunded = names.find((name) => !strategies.some((each) => each.name === name && each.budget !== undefined));
  if (unfunded === undefined || sumOfBudgets(desk) !== budget) return [];
  const message = `the budgets take all of the desk's ${budget}, and leave nothing to ${unfunded}`;
  return [{ path: ["strategies"], message }];
}

/** A simulated desk is always new. `paper` and `live` judge theirs at the start, since one may have traded already. @throws {UserError} */
export function refuseExcessBudgets(scenario: Scenario, desk: DeskSpec): void {
  const sum = sumOfBudgets(desk);
  const asset = sum === 0 ? undefined : evidentAsset(scenario, desk);
  if (asset === undefined) return;
  const cash = Math.min(desk.budget ?? Infinity, statedCash(scenario, desk, asset).amount ?? Infinity);
  if (sum <= cash) return;
  throw new UserError(
    `the budgets of the strategies of ${desk.name} add up to ${sum} ${asset}, but it has only ${cash} ${asset}: lower them, or give it more cash`,
  );
}

export function sumOfBudgets({ strategies }: DeskSpec): number {
  return sumOfAmounts(strategies.map(({ budget = 0 }) => budget));
}

/** Rounded, so that 0.1 and 0.2 fit into 0.3. */
export function sumOfAmounts(amounts: Iterable<number>): number {
  return Number([...amounts].reduce((sum, amount) => sum + amount, 0).toPrecision(14));
}

/** The `capital` and `leverage` of a user's agents must agree with the budgets around them. */
export function checkMoneyOfAgents({ desks, agents }: Scenario): Finding[] {
  return agents.flatMap(({ name, desk: deskName, strategy = name, capital, leverage = 1 }, at): Finding[] => {
    const desk = desks.find((each) => each.name === deskName);
    if (desk === undefined) return [];
    const hasOwnBudget =
      desk.swarm !== undefined || desk.strategies.some((each) => each.name === strategy && each.budget !== undefined);
    if (hasOwnBudget && capital !== undefined) {
      const message = `expected none, since ${strategy} has a budget for all its agents`;
      return [{ path: ["agents", at, "capital"], message }];
    }
    if (hasOwnBudget || desk.budget === undefined || leverage <= 1) return [];
    const message = `expected at most 1 on a desk with a budget, unless the desk's strategies give ${strategy} a budget of its own`;
    return [{ path: ["agents", at, "leverage"], message }];
  });
}
