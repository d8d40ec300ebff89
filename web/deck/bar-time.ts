import type { RunInfo } from "../../src/runs/dashboard/state.ts";
import type { UTCTimestamp } from "lightweight-charts";

export function barStart({ barNs }: RunInfo, timeNs: number): number {
  return timeNs - (timeNs % barNs);
}

/** The library's name for the bar of a time. */
export function barTime(run: RunInfo, timeNs: number): UTCTimestamp {
  return ((run.startNs + barStart(run, timeNs)) / 1e9) as UTCTimestamp;
}
