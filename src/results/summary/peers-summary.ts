import type { PeerCounts, PeerDrop, PeerDropCause } from "../../agents/peers/peer-counts.ts";

/** What became of the messages between agents. */
export interface PeersSummary {
  readonly sent: number;
  /** A message to a group counts once for each receiver. */
  readonly delivered: number;
  readonly dropped: Readonly<Partial<Record<PeerDropCause, number>>>;
  /** By sender and cause, most frequent first. */
  readonly drops: readonly PeerDrop[];
  /** What agents have tallied, by agent and name. */
  readonly figures: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** @returns undefined if no agent had to do with peers */
export function summarizePeers({ sent, delivered, drops, figures }: PeerCounts): PeersSummary | undefined {
  if (sent + drops.size + figures.size === 0) return undefined;
  const dropped: Partial<Record<PeerDropCause, number>> = {};
  for (const { cause, count } of drops.values()) dropped[cause] = (dropped[cause] ?? 0) + count;
  return {
    sent,
    delivered,
    dropped,
    drops: structuredClone([...drops.values()]).sort((a, b) => b.count - a.count),
    figures: Object.fromEntries([...figures].map(([agent, own]) => [agent, Object.fromEntries(own)])),
  };
}
