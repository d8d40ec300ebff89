/**
 * Notified when a desk passes from one stage to the next, so that the host can measure how long each takes. A desk has
 * no clock itself, and in a simulation there is nothing to measure.
 */
export interface DeskStopwatch {
  /** Something has come from outside, or a timer has. */
  began(): void;
  /** It was market data, and is clean. */
  ingested(): void;
  /** An intent was created. */
  intended(): void;
  /** The risk stage has let it pass, under that number. */
  allowed(order: number): void;
  /** An order has left for its venue. */
  sent(order: number): void;
}
