import { HOUR_MS } from "../../core/bar-interval.ts";
import type { Bars } from "../../data/bar-types.ts";

/** Most perpetuals pay this often, counted from midnight in UTC. */
export const SAMPLE_MS = 8 * HOUR_MS;

/** The runs of a sweep share them. */
const runningSums = new WeakMap<Bars, Float64Array>();

/** Of the prices at those times after `fromMs` and up to `toMs`. Undefined if there is no such time. */
export function meanPriceOf(bars: Bars, fromMs: number, toMs: number): number | undefined {
  const sums = runningSums.get(bars) ?? runningSumsOf(bars);
  runningSums.set(bars, sums);
  const [from, to] = [fromMs, toMs].map((ms) => Math.max(0, Math.min(sums.length - 1, samplesBy(ms, bars))));
  return to > from ? (sums[to] - sums[from]) / (to - from) : undefined;
}

function samplesBy(timeMs: number, { firstMs }: Bars): number {
  return Math.floor(timeMs / SAMPLE_MS) - Math.floor(firstMs / SAMPLE_MS);
}

/** Each sample is the opening price of the first row at or after its time. */
function runningSumsOf(bars: Bars): Float64Array {
  const sums = new Float64Array(samplesBy(bars.lastMs, bars) + 1);
  let count = 0;
  for (const { openMs, open } of bars.chunks())
    for (let row = 0; row < openMs.length; row++)
      for (const due = samplesBy(openMs[row], bars); count < due; count++) sums[count + 1] = sums[count] + open[row];
  return sums;
}
