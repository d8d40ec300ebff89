import { UserError } from "../../core/errors.ts";
import { netProfit, performanceOf } from "../../runs/performance/performance.ts";
import type { Finding, MemberTrack } from "../../runs/performance/track-record.ts";
import { BUDGET_ADVICE } from "./budget.ts";
import type { Check, CheckOutcome } from "./check.ts";
import type { CheckSubject } from "./subject.ts";

const MEMBERS = "members";
/** Each rerun plays all members, so their cost grows with the square of the swarm. They play at most so many rows together. */
const ROWS_MAX = 1_000_000;
/** So many are made on any data. */
const RERUNS_MIN = 4;

/**
 * Reruns a swarm once for each member with capital, at a weight of 0, as far as the budget allows. The member's cash goes
 * to the others, and they still read what it plots. Empty for a single strategy.
 */
export function memberChecks(subject: CheckSubject): Check[] {
  const funded = subject.record.members?.filter(({ weight }) => weight > 0) ?? [];
  if (funded.length < 2) return [];
  const chosen = subject.isThorough === true ? funded : withinBudget(funded, subject.record.counts.bars);
  const checks = chosen.map(({ name }) => ({ name: MEMBERS, member: name, run: () => runWithout(name, subject) }));
  if (chosen.length === funded.length) return checks;
  const sentence = `Of the ${funded.length} members, only the ${chosen.length} with the least profit were left out in a rerun: ${BUDGET_ADVICE}.`;
  const finding: Finding = { check: MEMBERS, severity: "note", sentence };
  return [...checks, { name: MEMBERS, run: () => Promise.resolve({ finding }) }];
}

/** Where not all fit, those that the swarm would miss least. They keep their order. */
function withinBudget(funded: readonly MemberTrack[], rowsPerRerun: number): MemberTrack[] {
  const count = Math.max(RERUNS_MIN, Math.floor(ROWS_MAX / rowsPerRerun));
  const profitOf = ({ profit }: MemberTrack): number => profit.at(-1) ?? 0;
  const worst = new Set(funded.toSorted((a, b) => profitOf(a) - profitOf(b)).slice(0, count));
  return funded.filter((member) => worst.has(member));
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
