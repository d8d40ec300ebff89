import type { Period } from "../../core/bar-interval.ts";
import { Moves } from "./moves.ts";
import type { RealSeries } from "./real-series.ts";

/** What follows the real history at one moment. Afterwards prices stand still, so that a loss is the strike's alone. */
export interface Strike {
  /** The last real close. */
  readonly fromMs: number;
  /** The history ends once each instrument has had its moves, and has then stood still for this long. */
  readonly stillMs: number;
  /** How long nothing trades at first. */
  readonly pauseMs?: number;
  /** By symbol: how far from its last close it opens, such as -0.1. */
  readonly gaps?: Readonly<Record<string, number>>;
  /** The real candles that open in this period come again. */
  readonly episode?: Period;
}

export function struckMoves(all: readonly RealSeries[], strike: Strike): Moves[] {
  const struck = all.map((real) => new Moves(real, strike.fromMs));
  const lastMs = Math.max(...all.map(({ terms: { bars } }) => (bars.role === undefined ? bars.lastMs : -Infinity)));
  const listed = struck.filter(({ real: { terms, rows } }) => {
    const isDelisted = terms.bars.lastMs + terms.bars.intervalMs < Math.min(strike.fromMs, lastMs);
    return rows.openMs[0] < strike.fromMs && !isDelisted;
  });
  for (const moves of listed) addStrike(moves, strike);
  const endMs = Math.max(...listed.map((moves) => moves.lastMs)) + strike.stillMs;
  for (const moves of listed) {
    const next = (): number => openingFrom(moves.real, moves.lastMs + 1);
    while (next() <= endMs) moves.addStill(next());
  }
  return struck;
}

function addStrike(moves: Moves, { fromMs, pauseMs = 0, gaps = {}, episode }: Strike): void {
  const { real } = moves;
  const { symbol } = real.terms.bars;
  if (episode === undefined) {
    const lastClose = real.rows.close[moves.kept - 1];
    const change = Object.hasOwn(gaps, symbol) ? gaps[symbol] * Math.abs(lastClose) : 0;
    return moves.addStill(openingFrom(real, fromMs + pauseMs), 1 + change / (lastClose + real.lift));
  }
  const end = real.rowFrom(episode.endMs);
  for (let row = real.rowFrom(episode.startMs); row < end; row++)
    moves.addRow(openingFrom(real, moves.lastMs + 1), real, row);
}

/** The next opening of a real row. Beyond the data, rows follow each other without a break. */
function openingFrom(real: RealSeries, timeMs: number): number {
  const { lastMs, intervalMs } = real.terms.bars;
  if (timeMs <= lastMs) return real.rows.openMs[real.rowFrom(timeMs)];
  return lastMs + intervalMs * Math.ceil((timeMs - lastMs) / intervalMs);
}
