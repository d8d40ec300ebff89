import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";

/** The service by which a desk's process reads an exchange's candles. Its answers are recorded like all others. */
export const CANDLE_SERVICE = "tradeswarm.candles";

/** So many fit into one answer. */
export const CANDLES_A_PAGE = 5_000;

/** For the closed candles that open in a span. */
export interface CandleQuestion {
  readonly venue: string;
  readonly symbol: string;
  readonly intervalMs: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export type CandleAnswer =
  | {
      readonly rows: readonly (readonly [
        openMs: number,
        open: number,
        high: number,
        low: number,
        close: number,
        volume: number,
      ])[];
      /** For a perpetual, by row: the last rate paid before its close. */
      readonly fundingRates?: readonly (number | null)[];
      /** For a perpetual: the payments in the span, and the last ones before it, which may have been listed late. */
      readonly fundingPayments?: readonly (readonly [timeMs: number, rate: number])[];
      readonly fundingProblem?: string;
      /** Why the oldest rows are missing. */
      readonly cut?: string;
    }
  /** Why the exchange will never have them. */
  | { readonly unsupported: string };

export function barsOfAnswer(
  { rows, fundingRates }: Extract<CandleAnswer, { rows: unknown }>,
  market: Market,
  intervalMs: number,
): Bar[] {
  return rows.map(([openMs, open, high, low, close, volume], at) => {
    const bar = { market, openMs, closeMs: openMs + intervalMs, open, high, low, close, volume };
    const fundingRate = fundingRates?.[at] ?? undefined;
    return fundingRate === undefined ? bar : Object.assign(bar, { fundingRate });
  });
}
