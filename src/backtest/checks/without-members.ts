import { UserError } from "../../core/errors.ts";
import { netProfit, performanceOf } from "../../runs/performance/performance.ts";
import type { Check, CheckOutcome } from "./check.ts";
import type { CheckSubject } from "./subject.ts";

const MEMBERS = "members";

/**
 * Reruns a swarm once for each member with capital, at a weight of 0. The member's cash goes to the others, and they still read
 * what it plots. Empty for a single strategy.
 */
export function memberChecks(subject: CheckSubject): Check[] {
  const funded = subject.record.members?.filter(({ weight }) => weight > 0) ?? [];
  if (funded.length < 2) return [];
  return funded.map(({ name }) => ({ name: MEMBERS, member: name, run: () => runWithout(name, subject) }));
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
