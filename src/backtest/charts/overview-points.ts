import { firstFrom } from "../../core/first-from.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { Overview } from "./candle-table.ts";

/** The rows of `ChartIndex.points`. A member's profit is that of the last day that has closed. */
export function* overviewPoints(record: TrackRecord, { originMs, barMs }: Overview): Generator<number[]> {
  const { curve, daily, fills, members, startingCash, endMs } = record;
  const lastBy = (timesMs: readonly number[], timeMs: number): number =>
    Math.max(0, firstFrom(timesMs, timeMs + 1) - 1);
  let counted = 0;
  for (let timeMs = originMs; timeMs < endMs; timeMs += barMs) {
    const untilMs = timeMs + barMs;
    const sides = { buy: 0, sell: 0 };
    for (; counted < fills.length && fills[counted].timeMs < untilMs; counted++) sides[fills[counted].side]++;
    const equity = curve.equity[lastBy(curve.timeMs, untilMs)];
    const day = untilMs >= endMs ? daily.timeMs.length - 1 : lastBy(daily.timeMs, untilMs);
    const profits = members?.map(({ profit }) => profit[day]) ?? [equity - startingCash];
    yield [timeMs, equity, sides.buy, sides.sell, ...profits];
  }
}
