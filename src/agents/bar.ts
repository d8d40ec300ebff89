import type { Market } from "./market.ts";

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
}
