import type { FeedReport } from "../../desk/ingest/feed-provider.ts";

/**
 * One report for each provider of a venue, whose markets each follow it by themselves. Counts are summed, and the rest
 * is that of its worst market.
 */
export function reportsByProvider(venue: string, ofMarkets: readonly FeedReport[]): FeedReport[] {
  return Array.from(
    Map.groupBy(ofMarkets, ({ name }) => name),
    ([name, reports]): FeedReport => {
      const sum = (count: "messages" | "rejected" | "duplicates" | "gaps"): number =>
        reports.reduce((total, report) => total + report[count], 0);
      const worst = (share: "p50" | "p99" | "max"): number => Math.max(...reports.map(({ delayNs }) => delayNs[share]));
      const isUp = reports.every((report) => report.isUp);
      return {
        name: `${venue} from ${name}`,
        messages: sum("messages"),
        rejected: sum("rejected"),
        duplicates: sum("duplicates"),
        gaps: sum("gaps"),
        availability: Math.min(...reports.map(({ availability }) => availability)),
        delayNs: { p50: worst("p50"), p99: worst("p99"), max: worst("max") },
        clockOffsetNs: reports[0].clockOffsetNs,
        isUp,
        isActive: reports.some(({ isActive }) => isActive),
        degraded: isUp ? reports.find(({ degraded }) => degraded !== undefined)?.degraded : "no connection",
      };
    },
  );
}
