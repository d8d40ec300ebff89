import type { Bar } from "../../../agents/bar.ts";
import { exitPathFinder, type OwnedLevels } from "../../../results/performance/exit-paths.ts";
import type { RoundTrip, TrackFill } from "../../../results/performance/track-record.ts";
import type { Candle, ChartRow, Owner, TradeChart } from "./trade-views.ts";

export const BARS_BEFORE = 200;
export const BARS_AFTER = 50;
/** Of a longer trade, so many bars are shown at each end. */
export const BARS_WITHIN = 2_500;
/** A strategy's chart on the deck has up to so many. */
export const CHART_BARS = 300;

export function candleOf(
  { openMs, closeMs, open, high, low, close, volume }: Bar,
  originMs: number,
  lines: Candle["lines"],
): Candle {
  return { timeMs: openMs - originMs, lengthMs: closeMs - openMs, open, high, low, close, volume, lines };
}

/** The last candles that had closed by a time, with the stops and targets that held during them. */
export function chartUntil(all: Pick<TradeChart, "candles" | "exits">, untilMs: number): typeof all {
  const end = all.candles.findLastIndex(({ timeMs, lengthMs }) => timeMs + lengthMs <= untilMs) + 1;
  const candles = all.candles.slice(Math.max(0, end - CHART_BARS), end);
  const lastBy = (byMs: number): number => all.exits.findLastIndex(({ timeMs }) => timeMs <= byMs);
  const first = Math.max(0, lastBy(candles.at(0)?.timeMs ?? untilMs));
  return { candles, exits: all.exits.slice(first, lastBy(untilMs) + 1) };
}

/** Picks what belongs to a trade out of a run's rows and fills. */
export async function tradeChart(
  trade: RoundTrip,
  rows: Iterable<ChartRow> | AsyncIterable<ChartRow>,
  fills: readonly TrackFill[],
): Promise<TradeChart> {
  const { entryMs, exitMs } = trade;
  const isOwn = ({ agent, instrument, venue }: Owner): boolean =>
    agent === trade.agent && instrument === trade.instrument && venue === trade.venue;
  const candles: Candle[] = [];
  const changes: OwnedLevels[] = [];
  for await (const row of rows) {
    if (!isOwn(row)) continue;
    if ("close" in row) {
      // A restarted strategy warms up on candles that it has had.
      if (row.timeMs > (candles.at(-1)?.timeMs ?? -Infinity) + row.lengthMs / 2) candles.push(row);
      if (row.timeMs < entryMs && candles.length > BARS_BEFORE) candles.shift();
      if ((candles.at(-BARS_AFTER)?.timeMs ?? exitMs) > exitMs) break;
    } else changes.push(row);
  }
  const kept = BARS_BEFORE + 2 * BARS_WITHIN + BARS_AFTER;
  const isCut = candles.splice(BARS_BEFORE + BARS_WITHIN, candles.length - kept).length > 0;
  return {
    candles,
    exits: exitPathFinder(changes)(trade) ?? [],
    fills: fills.filter((fill) => isOwn(fill) && fill.timeMs >= entryMs && fill.timeMs <= exitMs),
    isCut,
  };
}
