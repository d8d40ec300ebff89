import { UserError } from "../../core/errors.ts";
import { netProfit, performanceOf } from "../../runs/performance/performance.ts";
import type { Finding, MemberTrack } from "../../runs/performance/track-record.ts";
import type { CheckSubject } from "./subject.ts";

export interface ComparedMembers {
  readonly members: readonly MemberTrack[];
  /** On the reruns that failed. */
  readonly findings: readonly Finding[];
}

/**
 * Reruns a swarm once for each member with capital, at a weight of 0. The member's cash goes to the others, and they still read
 * what it plots. @returns undefined for a single strategy
 */
export async function compareWithout(
  { record, settings, rerun }: CheckSubject,
  onMember?: (name: string) => void,
): Promise<ComparedMembers | undefined> {
  if (record.members === undefined) return undefined;
  const funded = record.members.filter(({ weight }) => weight > 0);
  const figures = new Map<string, MemberTrack["without"]>();
  const findings: Finding[] = [];
  for (const { name } of funded.length > 1 ? funded : []) {
    onMember?.(name);
    try {
      const rest = await rerun({ weights: { ...settings.weights, [name]: 0 } });
      const { maxDrawdown: drawdown, sharpe } = performanceOf(rest);
      figures.set(name, { return: netProfit(rest) / rest.startingCash, drawdown, sharpe });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const sentence = `The rerun without ${name} did not finish: ${error.message.split("\n")[0]}.`;
      findings.push({ check: "members", severity: "not checked", sentence });
    }
  }
  return { members: record.members.map((member) => ({ ...member, without: figures.get(member.name) })), findings };
}
