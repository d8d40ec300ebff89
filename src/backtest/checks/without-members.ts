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
 * Reruns a swarm once for each member with capital that the budget has room for, at a weight of 0. The member's cash goes to the others, and they still read
 * what it plots. Empty for a single strategy.
 */
export function memberChecks(subject: CheckSubject): Check[] {
  return chosenMembers(subject).map(({ name }) => ({
    name: MEMBERS,
    member: name,
    run: () => runWithout(name, subject),
  }));
}

/** Says so if some of those reruns are not made. */
export function sparedMemberFindings(subject: CheckSubject): Finding[] {
  const chosen = chosenMembers(subject).length;
  const funded = fundedMembers(subject).length;
  if (chosen === 0 || chosen === funded) return [];
  const sentence = `The swarm was rerun without ${chosen} of its ${funded} members, one at a time, those with the least profit: ${BUDGET_ADVICE}.`;
  return [{ check: MEMBERS, severity: "note", sentence }];
}

/** Where not all fit, those that the swarm would miss least. They keep their order. */
function chosenMembers(subject: CheckSubject): MemberTrack[] {
  const funded = fundedMembers(subject);
  if (funded.length < 2) return [];
  if (subject.isThorough === true) return funded;
  const count = Math.max(RERUNS_MIN, Math.floor(ROWS_MAX / subject.record.counts.bars));
  const worst = new Set(funded.toSorted((a, b) => (a.profit.at(-1) ?? 0) - (b.profit.at(-1) ?? 0)).slice(0, count));
  return funded.filter((member) => worst.has(member));
}

function fundedMembers({ record }: CheckSubject): MemberTrack[] {
  return record.members?.filter(({ weight }) => weight > 0) ?? [];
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
