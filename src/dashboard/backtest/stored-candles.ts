import { firstFrom } from "../../core/first-from.ts";
import type { StoredLane } from "../../runs/charts/chart-file.ts";
import type { ChartReader } from "../../runs/charts/chart-reader.ts";
import type { Candle } from "../../runs/dashboard/trades/trade-views.ts";

/**
 * The candles that open between two Unix times, and so many before and after them, with the indicators and plots at their
 * closes. Their times count from the run's start.
 */
export function storedCandles(
  reader: ChartReader,
  lane: StoredLane,
  betweenMs: readonly [number, number],
  around: [before: number, after: number],
): Candle[] {
  const { originMs } = reader.index;
  const rows = reader.rows(lane.candles, betweenMs, around);
  const closesMs = rows.map(([openMs, lengthMs]) => openMs + lengthMs);
  const lines = rows.map((): [string, number][] => []);
  for (const { names, table, lasts } of rows.length === 0 ? [] : lane.lines) {
    const values = reader.rows(table, [closesMs[0], closesMs[closesMs.length - 1]], [1, 0]);
    const timesMs = values.map(([timeMs]) => timeMs);
    for (const [at, closeMs] of closesMs.entries()) {
      const last = firstFrom(timesMs, closeMs + 0.5) - 1;
      if (last < 0 || (!lasts && timesMs[last] !== closeMs)) continue;
      for (const [line, name] of names.entries())
        if (Number.isFinite(values[last][line + 1])) lines[at].push([name, values[last][line + 1]]);
    }
  }
  return rows.map(([openMs, lengthMs, open, high, low, close, volume], at) => ({
    timeMs: openMs - originMs,
    lengthMs,
    open,
    high,
    low,
    close,
    volume,
    lines: Object.fromEntries(lines[at]),
  }));
}
