import type { FeedsSummary, FeedSummary } from "../summary/feeds-summary.ts";
import { countText } from "../../core/grouped.ts";

/** What market data came to: a row for each provider, and what was summed up on the way to the agents. */
export function feedRows({ feeds, conflated }: Pick<FeedsSummary, "feeds" | "conflated">): string[][] {
  const rows = feeds.map((feed) => [`data of ${feed.name}`, feedText(feed)]);
  return conflated === 0
    ? rows
    : [...rows, ["market data merged", `${countText(conflated)} events, while the desk was behind`]];
}

/** How a provider does, in a line. */
export function feedText(feed: FeedSummary): string {
  const { messages, refused, gaps, availabilityPercent, delayMs, isActive, degraded } = feed;
  const counts = `${countText(messages)} messages, ${countText(refused)} refused, ${countText(gaps)} books lost`;
  const delays = `delays of ${delayMs.p50.toFixed(1)} ms, 1 in 100 beyond ${delayMs.p99.toFixed(1)} ms`;
  const state = degraded === null ? [] : [`DEGRADED: ${degraded}`];
  const role = isActive ? [] : ["in reserve"];
  return [counts, delays, `up ${availabilityPercent.toFixed(1)} %`, ...role, ...state].join(", ");
}
