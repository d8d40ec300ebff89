import type { FeedReport } from "../../desk/ingest/feed-provider.ts";
import type { Ingest } from "../../desk/ingest/ingest.ts";
import type { RefusedMessage } from "../../desk/ingest/message-quarantine.ts";

/** The ingest stage itself keeps more of them. */
const REFUSED_SHOWN = 20;

/** What came of the market data of a desk, or of a market that is followed. */
export interface FeedsSummary {
  readonly feeds: readonly FeedSummary[];
  /** Market events that were conflated because their subscriber was behind. */
  readonly conflated: number;
  /** The latest refused market data messages, with provider and reason. */
  readonly refusedMessages: readonly Pick<RefusedMessage, "number" | "provider" | "reason" | "message">[];
}

/** How a provider of market data has done. */
export interface FeedSummary {
  readonly name: string;
  readonly messages: number;
  readonly refused: number;
  readonly duplicates: number;
  /** Books that had to be asked for anew. */
  readonly gaps: number;
  readonly availabilityPercent: number;
  /** Of the last two minutes, beyond the shortest one: what half of its messages, and 99 of 100, did not pass. */
  readonly delayMs: { readonly p50: number; readonly p99: number };
  /** Whether the venue's books are taken from it now. */
  readonly isActive: boolean;
  /** Why it counts as degraded; null where it does well. */
  readonly degraded: string | null;
}

export function summarizeFeeds(ingest: Ingest, reports: readonly FeedReport[] = ingest.reports()): FeedsSummary {
  const refused = ingest.quarantine.list().slice(-REFUSED_SHOWN);
  return {
    feeds: reports.map(summarizeFeed),
    conflated: ingest.conflated,
    refusedMessages: refused.map(({ number, provider, reason, message }) => ({ number, provider, reason, message })),
  };
}

export function summarizeFeed(report: FeedReport): FeedSummary {
  const { name, messages, rejected: refused, duplicates, gaps, availability, delayNs, isActive, degraded } = report;
  const counts = { messages, refused, duplicates, gaps, availabilityPercent: availability * 100 };
  const delayMs = { p50: delayNs.p50 / 1e6, p99: delayNs.p99 / 1e6 };
  return { name, ...counts, delayMs, isActive, degraded: degraded ?? null };
}
