import type { Market } from "./market.ts";
import type { Adjustment } from "./strategy/adjustment.ts";

/** A closed candle. Prices and volume are plain numbers, not ticks and lots. */
export interface Bar {
  readonly market: Market;
  /** Milliseconds since 1970 UTC. A simulated market without a `date` begins on 1970-01-01. */
  readonly openMs: number;
  readonly closeMs: number;
  readonly open: number;
  readonly high: number;
  readonly low: number;
  readonly close: number;
  /** In the base asset. */
  readonly volume: number;
  /** The last funding rate paid before this close, as a fraction that longs paid to shorts. Left out where none is known. */
  readonly fundingRate?: number | undefined;
  /**
   * The sum of the funding rates paid since the previous bar's close, and 0 if none was. Unlike `fundingRate`, it can be
   * compared between contracts that pay at different intervals. Left out where the rates are not known.
   */
  readonly fundingPaid?: number | undefined;
  /**
   * Set in a backtest after a split, a dividend or a roll. History, indicators and orders are adjusted already; a price
   * that the agent has kept for itself is now `price * factor + shift`, and a quantity `qty * split`.
   */
  readonly adjustment?: Adjustment;
}
