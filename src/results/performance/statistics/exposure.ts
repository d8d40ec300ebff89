import { ratio } from "../../../core/statistics/descriptive.ts";
import type { TrackRecord } from "../track-record.ts";

/** Exposure: the share of the time with any open position. quantstats counts days with a return instead. */
export function exposure({ trades, openTrades, startMs, endMs }: TrackRecord): number | null {
  let heldMs = 0;
  let untilMs = startMs;
  for (const { entryMs, exitMs } of [...trades, ...openTrades].toSorted((a, b) => a.entryMs - b.entryMs)) {
    heldMs += Math.max(0, exitMs - Math.max(entryMs, untilMs));
    untilMs = Math.max(untilMs, exitMs);
  }
  return ratio(heldMs, endMs - startMs);
}

/**
 * Whether a strategy is never flat from its first entry on, for most of the run, as one that holds or rebalances. Its
 * closed trades are no count of its decisions. One that reverses its positions passes through flat.
 */
export function staysInvested(record: TrackRecord): boolean {
  const { trades, openTrades, startMs, endMs } = record;
  if (openTrades.length === 0) return false;
  const all = [...trades, ...openTrades];
  const longs = new Set(all.filter(({ side }) => side === "long").map(({ instrument }) => instrument));
  if (trades.length > 0 && all.some(({ side, instrument }) => side === "short" && longs.has(instrument))) return false;
  const firstMs = all.reduce((earliest, { entryMs }) => Math.min(earliest, entryMs), endMs);
  return endMs - firstMs >= firstMs - startMs && (exposure({ ...record, startMs: firstMs }) ?? 0) > 1 - 1e-9;
}
