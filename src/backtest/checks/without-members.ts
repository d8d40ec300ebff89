import { UserError } from "../../core/errors.ts";
import { netProfit, performanceOf } from "../../results/performance/performance.ts";
import type { Finding } from "../../model/finding.ts";
import { BUDGET_ADVICE } from "./budget.ts";
import type { Check, CheckOutcome } from "./check.ts";
import type { CheckSubject } from "./subject.ts";

const MEMBERS = "members";

/**
 * Reruns a swarm once for each member with capital, at a weight of 0. The member's cash goes to the others, and they still
 * read what it plots. Empty for a single strategy.
 */
export function memberChecks(subject: CheckSubject): Check[] {
  const funded = subject.record.members?.filter(({ weight }) => weight > 0) ?? [];
  if (funded.length < 2) return [];
  if (subject.budget === undefined)
    return funded.map(({ name }) => ({ name: MEMBERS, member: name, run: () => runWithout(name, subject) }));
  // Each would cost a whole pass, and their figures have no say in the verdict.
  const sentence = `The reruns without each of the ${funded.length} members were left out: ${BUDGET_ADVICE}.`;
  const finding: Finding = { check: MEMBERS, severity: "note", sentence };
  return [{ name: MEMBERS, run: () => Promise.resolve({ finding }) }];
}

async function runWithout(member: string, { settings, rerun }: CheckSubject): Promise<CheckOutcome> {
  try {
    const rest = await rerun({ weights: { ...settings.weights, [member]: 0 } });
    const { maxDrawdown: drawdown, sharpe } = performanceOf(rest);
    return { without: { return: netProfit(rest) / rest.startingCash, drawdown, sharpe } };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const sentence = `The rerun without ${member} did not finish: ${error.message.split("\n")[0]}.`;
    return { finding: { check: MEMBERS, severity: "not checked", sentence } };
  }
}
