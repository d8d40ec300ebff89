import type { Nanos } from "../../core/units.ts";
import type { World } from "../../world/world.ts";

/** Streamlet draws a leader for every epoch, so a long run has too many to list. */
export const EPOCHS_LISTED_MAX = 1_000;

/** A time in which one replica led the ledger. */
export interface LeaderSummary {
  readonly name: string;
  /** Raft's term, or Streamlet's epoch. */
  readonly term: number;
  readonly fromNs: Nanos;
  readonly untilNs: Nanos;
}

export function summarizeLeaders({ replicated, network }: World, endNs: Nanos): LeaderSummary[] {
  if (replicated === undefined) return [];
  const { section, record, cluster } = replicated;
  if (section.protocol === "streamlet") {
    const epochNs = section.blockInterval;
    return Array.from({ length: Math.min(EPOCHS_LISTED_MAX, Math.ceil(endNs / epochNs)) }, (_, index) => {
      const fromNs = index * epochNs;
      return {
        name: replicated.leaderName(fromNs) ?? "",
        term: index + 1,
        fromNs,
        untilNs: Math.min(endNs, fromNs + epochNs),
      };
    });
  }
  // A leader that crashes cannot report that it has stepped down.
  const crashes = (network?.faults ?? []).filter((fault) => fault.kind === "crash").sort((a, b) => a.atNs - b.atNs);
  return record.leaderships.map(({ replica, term, fromNs, untilNs }) => {
    const { name } = cluster.members[replica];
    const crash = crashes.find(({ atNs, actors }) => atNs >= fromNs && actors.includes(name));
    return { name, term, fromNs, untilNs: Math.min(untilNs, endNs, crash?.atNs ?? Infinity) };
  });
}
