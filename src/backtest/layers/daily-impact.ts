import { DAY_MS } from "../../core/bar-interval.ts";
import { ln } from "../../core/portable-math.ts";
import type { Bars } from "../../data/bar-types.ts";

const MINUTE_MS = 60_000;

export interface DayLiquidity {
  /** σ / √V */
  readonly ratio: number;
  readonly volatility: number;
  readonly volume: number;
  readonly rows: number;
}

const known = new WeakMap<Bars, readonly DayLiquidity[]>();

/**
 * σ and V by time, for each UTC day. The variance is Parkinson's, ln(high / low)² / (4 ln 2), summed over candles or minutes.
 * Variance and volume both grow with time, so part of a day gives the same ratio. A day without volume keeps the last one.
 */
export function dailyImpact(bars: Bars): (timeMs: number) => DayLiquidity {
  const firstDay = Math.floor(bars.firstMs / DAY_MS);
  const dayOf = (timeMs: number): number => Math.floor(Math.min(timeMs, bars.lastMs) / DAY_MS) - firstDay;
  const days = known.get(bars) ?? measure(bars, dayOf);
  known.set(bars, days);
  return (timeMs) => days[Math.max(0, dayOf(timeMs))];
}

function measure(bars: Bars, dayOf: (timeMs: number) => number): DayLiquidity[] {
  const variances = new Float64Array(dayOf(bars.lastMs) + 1);
  const volumes = new Float64Array(variances.length);
  const rows = new Float64Array(variances.length);
  let [minute, day, highest, lowest, last] = [NaN, 0, 1, 1, 0];
  const endRange = (): void => {
    const range = ln(highest / lowest);
    variances[day] += (range * range) / (4 * Math.LN2);
  };
  for (const { openMs, open, high, low, close, volume } of bars.chunks()) {
    for (let row = 0; row < openMs.length; row++) {
      if (Math.floor(openMs[row] / MINUTE_MS) !== minute) {
        endRange();
        minute = Math.floor(openMs[row] / MINUTE_MS);
        day = dayOf(openMs[row]);
        highest = lowest = last || open[row];
      }
      highest = Math.max(highest, high[row]);
      lowest = Math.min(lowest, low[row]);
      last = close[row];
      volumes[day] += volume[row] || 0;
      rows[day]++;
    }
  }
  endRange();
  let latest: DayLiquidity = { ratio: 0, volatility: 0, volume: 1, rows: 1 };
  return Array.from(volumes, (volume, at) => {
    if (volume > 0)
      latest = {
        ratio: Math.sqrt(variances[at] / volume),
        volatility: Math.sqrt(variances[at]),
        volume,
        rows: rows[at],
      };
    return latest;
  });
}
