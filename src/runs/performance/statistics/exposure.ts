import type { TrackRecord } from "../track-record.ts";
import { ratio } from "./moments.ts";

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
