import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { adjustInPlace } from "../../agents/strategy/adjustment.ts";
import { BarGatherer } from "../../agents/strategy/bar-series.ts";
import { extendBar } from "../../core/extend-bar.ts";
import { firstFrom } from "../../core/first-from.ts";
import { closeOfRow, withAllRows } from "../engine/bar-cursor.ts";
import { adjustmentOf, type MarketTerms } from "../instruments/market-terms.ts";

const SPAN_FACTOR = 6;

interface Wanted {
  readonly intervalMs: number;
  readonly count: number;
  readonly startMs: number;
}

/** At least the last `count` bars before a start, if the files have them. The last one may be unfinished. */
export function pastBars(terms: MarketTerms, market: Market, wanted: Wanted): Bar[] {
  const { intervalMs, count, startMs } = wanted;
  if (terms.actions.length > 0) return barsSince(-Infinity, terms, market, wanted);
  // Rows are read from a file, so it first tries a span that is enough unless the market is mostly shut.
  const recent = barsSince(startMs - SPAN_FACTOR * (count + 2) * intervalMs, terms, market, wanted);
  // The first of them may lack some of its rows.
  const whole = intervalMs === terms.bars.intervalMs ? recent : recent.slice(1);
  return whole.length > count ? whole : barsSince(-Infinity, terms, market, wanted);
}

/** @param fromMs rows before it may be left out */
function barsSince(
  fromMs: number,
  { bars, actions, periodOf }: MarketTerms,
  market: Market,
  { intervalMs, count, startMs }: Wanted,
): Bar[] {
  let past: Bar[] = [];
  let [applied, lastClose] = [0, NaN];
  const keep = (bar: Bar): void => {
    if (past.push(bar) > 2 * count + 2) past.splice(0, count);
  };
  const gatherer = intervalMs === bars.intervalMs ? undefined : new BarGatherer(intervalMs, keep, -Infinity, periodOf);
  for (const chunk of withAllRows(bars).chunks(fromMs)) {
    const { openMs, open, high, low, close, volume } = chunk;
    if (openMs[0] >= startMs) break;
    if (openMs[openMs.length - 1] < fromMs) continue;
    const end = firstFrom(openMs, startMs);
    // Where each row is a bar by itself, only a chunk's last ones can be among the wanted.
    const first = gatherer === undefined ? Math.max(0, end - count - 1) : 0;
    if (first > 0) past = [];
    for (let row = first; row < end; row++) {
      for (; applied < actions.length && actions[applied].timeMs <= openMs[row]; applied++) {
        const adjustment = adjustmentOf(actions[applied], lastClose);
        for (const bar of past) adjustInPlace(bar, adjustment);
        gatherer?.adjust(adjustment);
      }
      lastClose = close[row];
      const bar = {
        market,
        openMs: openMs[row],
        closeMs: Math.min(closeOfRow(chunk, row, bars.intervalMs), startMs),
        open: open[row],
        high: high[row],
        low: low[row],
        close: close[row],
        volume: bars.hasVolume ? volume[row] || 0 : 0,
      };
      if (gatherer === undefined) keep(bar);
      else gatherer.add(bar);
    }
  }
  gatherer?.closeBy(Infinity);
  return past;
}

/** Completes a bar with its part from before the start. */
export function joined(fragment: Bar, bar: Bar): Bar {
  if (fragment.openMs !== bar.openMs) return bar;
  const whole = { ...bar, open: fragment.open, high: fragment.high, low: fragment.low, volume: fragment.volume };
  extendBar(whole, bar);
  return whole;
}
