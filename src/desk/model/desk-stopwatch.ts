import type { MarketEvent } from "./market-event.ts";

/** The data that a strategy's handler gets: these markets' bars of one interval, or their order books. */
export interface GivenData {
  readonly markets: readonly number[];
  /** Undefined for order books. */
  readonly intervalMs: number | undefined;
}

/**
 * Notified when a desk passes from one stage to the next, so that the host can measure how long each takes. A desk has
 * no clock itself, and in a simulation there is nothing to measure.
 */
export interface DeskStopwatch {
  /** Something has come from outside, or a timer has. */
  began(): void;
  /** It was market data, and is clean. */
  ingested(event: Pick<MarketEvent, "kind" | "market">): void;
  /** It has brought a market's candle, or completed a bar that was gathered from trades. */
  barCame?(market: number, intervalMs: number): void;
  /** A strategy's handler begins. @param data undefined unless it is called for bars or books */
  given?(agent: number, data: GivenData | undefined): void;
  /** That handler has ended, and the orders that it has decided on are requested within `send`. */
  decided?(agent: number, send: () => void): void;
  /** An agent has asked for an order. It may wait at the desk before it becomes an intent. */
  requested?(agent: number, orderId: number): void;
  /** An intent was created. @param orderId the agent's id of its order, unless a price has triggered that since */
  intended(agent: number, orderId: number | undefined): void;
  /** The risk stage has let it pass, under that number. */
  allowed(order: number): void;
  /** An order has left for its venue. */
  sent(order: number): void;
}
