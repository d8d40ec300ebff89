import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";

/** How patient the ingest is, and from when on it does not trust a provider. */
export interface IngestPolicy {
  /** How long, and how many, messages wait for one that is missing before them. */
  readonly reorderNs: Nanos;
  readonly reorderMax: number;
  /** How long a whole book may take to come before it is asked for again; twice as long each time. */
  readonly startWaitNs: Nanos;
  /** A market that is silent for this long is resubscribed, since its last message may have been lost. */
  readonly refreshNs: Nanos;
  /** The greatest age of a market's data: beyond it, nothing new is risked on them. */
  readonly ageNsMax: Nanos;
  /** A connection that is silent for this long is closed and reopened. */
  readonly silenceNsMax: Nanos;
  /** A provider that is silent for this long while another is active counts as degraded. */
  readonly behindNsMax: Nanos;
  /** Wait before a lost connection is opened again: at first, and at most. */
  readonly reconnectNsMin: Nanos;
  readonly reconnectNsMax: Nanos;
  /** Beyond these a provider counts as degraded: the 99th percentile of delays, and in a minute gaps and share of rejects. */
  readonly delayNsMax: Nanos;
  readonly gapsMax: number;
  readonly rejectShareMax: number;
  /** For how long a preferred provider must have been good before it is gone back to. */
  readonly backAfterNs: Nanos;
}

export const DEFAULT_INGEST_POLICY: IngestPolicy = {
  reorderNs: 50 * NS_PER_MILLISECOND,
  reorderMax: 256,
  startWaitNs: NS_PER_SECOND,
  refreshNs: 10 * NS_PER_SECOND,
  ageNsMax: 30 * NS_PER_SECOND,
  silenceNsMax: 60 * NS_PER_SECOND,
  behindNsMax: 5 * NS_PER_SECOND,
  reconnectNsMin: 500 * NS_PER_MILLISECOND,
  reconnectNsMax: 30 * NS_PER_SECOND,
  delayNsMax: NS_PER_SECOND,
  gapsMax: 30,
  rejectShareMax: 0.01,
  backAfterNs: NS_PER_MINUTE,
};

/** Resubscriptions of a silent stream within the maximum data age; they distinguish a quiet market from a dead feed. */
const REFRESHES_PER_AGE = 3;

/** The policy for a feed whose data may be no older than that. */
export function withAge(policy: IngestPolicy, ageNsMax: Nanos | undefined): IngestPolicy {
  if (ageNsMax === undefined) return policy;
  return { ...policy, ageNsMax, refreshNs: Math.min(policy.refreshNs, ageNsMax / REFRESHES_PER_AGE) };
}
