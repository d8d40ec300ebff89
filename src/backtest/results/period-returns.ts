import type { EquitySeries } from "../../results/performance/track-record.ts";

/** The last period may be short. */
export function edgesOf(all: readonly EquitySeries[], lengthMs: number): number[] {
  const [startMs, endMs] = [all[0].timeMs[0], Math.max(...all.map(({ timeMs }) => timeMs.at(-1) ?? 0))];
  return Array.from({ length: Math.ceil((endMs - startMs) / lengthMs) + 1 }, (_, at) => startMs + at * lengthMs);
}

/** Between each time and the next; 0 once nothing is left. */
export function returnsOf(series: EquitySeries, column: "equity" | "price", edges: readonly number[]): number[] {
  let at = 0;
  const values = edges.map((edgeMs) => {
    while (at + 1 < series.timeMs.length && series.timeMs[at + 1] <= edgeMs) at++;
    return series[column][at];
  });
  return values.slice(1).map((value, before) => (values[before] > 0 ? value / values[before] - 1 : 0));
}
