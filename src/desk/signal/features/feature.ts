import type { Nanos, Ticks } from "../../../core/units.ts";
import type { MarketEvent, QuoteEvent, TradeEvent } from "../../model/market-event.ts";

/** The mid's bar for a step of time; in ticks, so that a mid may end in a half. */
export interface Bar {
  readonly highTicks: Ticks;
  readonly lowTicks: Ticks;
  readonly closeTicks: Ticks;
}

/**
 * One feature of one market, as a state machine. Its only input is events in order of receipt, so it cannot look ahead.
 */
export interface Feature {
  /** NaN while too little is known. */
  readonly value: number;
  /** After this time its value is too old to count. Left out if it holds until the next one. */
  readonly expiresNs?: Nanos;
  onQuote?(quote: QuoteEvent): void;
  onTrade?(trade: TradeEvent): void;
  /** Receives a venue's statistics: a ticker, a bar, a mark price, a funding rate, a liquidation. */
  onStatistics?(event: MarketEvent, nowNs: Nanos): void;
  /** A step of its length has ended. Where a mid is known, `onBar` comes first. */
  onStepEnd?(): void;
  onBar?(bar: Bar): void;
}
