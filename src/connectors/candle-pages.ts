import { periodInUtc, startOfBar } from "../core/bar-interval.ts";
import { extendBar } from "../core/extend-bar.ts";
import type { CandleSpan, ExchangeCandle } from "./connector.ts";

/** In a quiet market no next candle begins. The last one then counts after a quarter of its length, or this long. */
const QUIET_MS_MAX = 15_000;

export interface CandleRow extends ExchangeCandle {
  /** Where the exchange says so. Either way, a later row proves that it is. */
  readonly isFinished?: boolean | undefined;
}

/** An exchange's candles of one length, which divides the interval that is wanted. */
export interface CandlePages {
  readonly rowMs: number;
  /** How many rows' time an empty answer rules out. */
  readonly rowsCovered: number;
  /** By the exchange's clock, before the first request. */
  readonly nowMs: number;
  /** A page of the rows that open between two times, both included. Further rows do no harm. */
  read(firstMs: number, lastMs: number): Promise<readonly CandleRow[]>;
}

/** See `Exchange.candles`. An empty page ends nothing: the market may be younger than the span, or have had no trades. */
export async function finishedCandles(span: CandleSpan, pages: CandlePages): Promise<ExchangeCandle[]> {
  const { intervalMs, fromMs, toMs } = span;
  const { rowMs, rowsCovered, nowMs } = pages;
  const startMs = firstOpeningFrom(Math.max(0, fromMs), intervalMs);
  const endMs = Math.min(firstOpeningFrom(toMs, intervalMs), startOfBar(nowMs, intervalMs));
  if (startMs >= endMs) return [];

  const candles = new Map<number, ExchangeCandle>();
  let nextMs = startMs;
  let last: CandleRow | undefined;
  // The row that opens at the end is read too: it shows that the one before it is finished.
  while (nextMs <= endMs) {
    const rows = await pages.read(nextMs, endMs);
    const before = last;
    for (const row of rows.toSorted((a, b) => a.openMs - b.openMs)) {
      if (row.openMs < nextMs) continue;
      if (row.openMs >= endMs) return [...candles.values()];
      gatherCandle(candles, intervalMs, row);
      last = row;
      nextMs = row.openMs + rowMs;
    }
    if (last === undefined || last === before) nextMs += rowsCovered * rowMs;
    else if (nextMs === endMs && endsItsCandle(last, intervalMs, pages)) break;
  }
  const all = [...candles.values()];
  return last === undefined || endsItsCandle(last, intervalMs, pages) ? all : all.slice(0, -1);
}

function firstOpeningFrom(timeMs: number, intervalMs: number): number {
  const { startMs, endMs } = periodInUtc(timeMs, intervalMs);
  return startMs === timeMs ? startMs : endMs;
}

/** Adds a row to the candle that it is part of. Rows have to come oldest first. */
function gatherCandle(candles: Map<number, ExchangeCandle>, intervalMs: number, row: ExchangeCandle): void {
  const openMs = startOfBar(row.openMs, intervalMs);
  const { open, high, low, close, volume } = candles.get(openMs) ?? { ...row, volume: 0 };
  const candle = { openMs, open, high, low, close, volume };
  extendBar(candle, row);
  candles.set(openMs, candle);
}

/** Whether the candle is finished whose latest row this is, although no row follows. */
function endsItsCandle({ openMs, isFinished }: CandleRow, intervalMs: number, { rowMs, nowMs }: CandlePages): boolean {
  if (isFinished === false) return false;
  const closeMs = periodInUtc(openMs, intervalMs).endMs;
  if (isFinished === true && openMs + rowMs === closeMs) return true;
  return nowMs >= closeMs + Math.min(QUIET_MS_MAX, intervalMs / 4);
}
