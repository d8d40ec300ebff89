import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";

/** The risk stage's view of one market's prices. The ingest keeps it up to date. */
export interface Reference {
  /** Best prices; 0 where a side is empty or nothing is known. */
  bidTicks: Ticks;
  askTicks: Ticks;
  /** The last trade's price, if the feed's quotes have it. */
  lastTicks?: Ticks | undefined;
  /** Bid plus ask of the last quote that had both. */
  lastMidHalfTicks?: number;
  /** Bid plus ask of the last quote with a narrow spread. */
  narrowMidHalfTicks?: number;
  /** When the best prices were so, by the desk's clock: when it learned of them, less a delay of the feed. -Infinity before that. */
  updatedNs: Nanos;
  /** One standard deviation of a minute's returns, in millionths; undefined before the market is known for long enough. */
  volatilityMillionths: number | undefined;
  /** Whether the feed's quality is below its limits. */
  isDegraded: boolean;
  /** Whether the venue has halted the instrument. */
  isHalted: boolean;
  /**
   * The cost of taking this many lots beyond the mid, in millionths of it: Infinity where the book does not hold them.
   * Undefined where only the best prices are known.
   */
  takingCostMillionths?: ((side: Side, lots: Lots) => number) | undefined;
}

export function unknownReference(): Reference {
  return {
    bidTicks: 0,
    askTicks: 0,
    lastTicks: undefined,
    lastMidHalfTicks: 0,
    narrowMidHalfTicks: 0,
    updatedNs: -Infinity,
    volatilityMillionths: undefined,
    isDegraded: false,
    isHalted: false,
  };
}

/** Bid plus ask; 0 where a side is empty: there is no mid then. */
export function midHalfTicks({ bidTicks, askTicks }: Reference): number {
  return bidTicks === 0 || askTicks === 0 ? 0 : bidTicks + askTicks;
}

/**
 * The highest price at which an order would trade: a sale gets the bid, however low its limit. Without a bid, the ask
 * is used.
 */
export function dearestTicks({ bidTicks, askTicks }: Reference, side: Side, priceTicks: Ticks): Ticks {
  return side === Side.buy ? priceTicks : Math.max(priceTicks, bidTicks || askTicks);
}
