import { DAY_MS, HOUR_MS } from "../core/bar-interval.ts";
import type { RandomStream } from "../core/random.ts";
import type { Bars, CorporateAction, Funding } from "../data/bar-types.ts";

/** A Monday. */
export const HISTORY_START_MS: number = Date.UTC(2024, 0, 1);
const CHUNK_ROWS = 97;

export interface HistoryShape {
  readonly symbol: string;
  readonly intervalMs: number;
  readonly rows: number;
  /** The most that the price moves in a row, as a share. */
  readonly step: number;
  /** Whether it lists late, ends early, has gaps and rows without a trade. */
  readonly isRagged: boolean;
  readonly hasActions: boolean;
  /** How much later than the others its rows open. */
  readonly offsetMs: number;
}

/** Candles around 100 in cents, in several chunks. */
export function randomBars(random: RandomStream, shape: HistoryShape): Bars {
  const { symbol, intervalMs, rows, step, isRagged, hasActions, offsetMs } = shape;
  const happens = (chance: number): boolean => random.uniform() < chance;
  const moved = (cents: number, share: number): number => Math.max(5, Math.round(cents * (1 + share)));
  const first = isRagged && happens(0.4) ? random.integer(1, rows >> 2) : 0;
  const end = isRagged && happens(0.3) ? rows - random.integer(1, rows >> 2) : rows;
  const candles: number[][] = [];
  const actions: CorporateAction[] = [];
  let close = 10_000;
  for (let row = first; row < end; row++) {
    if (isRagged && candles.length > 20 && happens(0.02)) row += random.integer(1, 14);
    const timeMs = HISTORY_START_MS + offsetMs + row * intervalMs;
    if (hasActions && row > first && happens(0.01)) {
      const action = happens(0.5) ? { split: happens(0.5) ? 2 : 0.5, dividend: 0 } : { split: 1, dividend: 0.04 };
      actions.push({ timeMs, ...action });
      close = moved(close, 1 / action.split - 1);
    }
    const reach = isRagged && happens(0.03) ? 0 : step * (happens(0.01) ? 8 : 1);
    const open = moved(close, reach * (random.uniform() - 0.5));
    close = moved(open, reach * (2 * random.uniform() - 1));
    const high = moved(Math.max(open, close), reach * random.uniform());
    const low = moved(Math.min(open, close), -reach * random.uniform());
    candles.push([timeMs, open / 100, high / 100, low / 100, close / 100, reach && random.integer(50, 5_000)]);
  }
  const chunks = Array.from({ length: Math.ceil(candles.length / CHUNK_ROWS) }, (_, chunk) => {
    const part = candles.slice(chunk * CHUNK_ROWS, (chunk + 1) * CHUNK_ROWS);
    const column = (at: number): Float64Array => Float64Array.from(part, (candle) => candle[at]);
    return { openMs: column(0), open: column(1), high: column(2), low: column(3), close: column(4), volume: column(5) };
  });
  const extent = { firstMs: candles[0][0], lastMs: candles[candles.length - 1][0], count: candles.length };
  const facts = { symbol, tick: "0.01", lot: "1", hasVolume: true, sha256: "", defects: [], assumptions: [] };
  return { kind: "candles", intervalMs, ...facts, ...extent, ...(hasActions && { actions }), chunks: () => chunks };
}

/** Every eight hours or five days, some a moment after the hour, as exchanges stamp them. */
export function randomFunding(random: RandomStream, { intervalMs, rows }: HistoryShape): Funding {
  const everyMs = intervalMs < DAY_MS ? 8 * HOUR_MS : 5 * DAY_MS;
  const length = Math.floor((rows * intervalMs) / everyMs);
  return {
    timeMs: Float64Array.from({ length }, (_, at) => HISTORY_START_MS + at * everyMs + random.integer(-1, 1)),
    rate: Float64Array.from({ length }, () => random.integer(-10, 20) / 1e4),
    defects: [],
  };
}
