import type { QuoteEvent } from "../../model/market-event.ts";
import type { Feature } from "./feature.ts";

/** A feature of the best prices and sizes alone. */
export class TouchFeature implements Feature {
  value = Number.NaN;
  readonly #valueOf: (quote: QuoteEvent) => number;

  constructor(valueOf: (quote: QuoteEvent) => number) {
    this.#valueOf = valueOf;
  }

  onQuote(quote: QuoteEvent): void {
    this.value = this.#valueOf(quote);
  }
}

export function midOf({ bidTicks, askTicks }: QuoteEvent): number {
  return bidTicks === 0 || askTicks === 0 ? Number.NaN : (bidTicks + askTicks) / 2;
}

export function spreadOf({ bidTicks, askTicks }: QuoteEvent): number {
  return bidTicks === 0 || askTicks === 0 ? Number.NaN : askTicks - bidTicks;
}

/** The mid, drawn to the side where less is offered: that one gives way first. */
export function micropriceOf({ bidTicks, askTicks, bidLots, askLots }: QuoteEvent): number {
  if (bidTicks === 0 || askTicks === 0) return Number.NaN;
  return (bidTicks * askLots + askTicks * bidLots) / (bidLots + askLots);
}

/** NaN where the book is empty. */
export function imbalanceOf({ bidLots, askLots }: QuoteEvent): number {
  return (bidLots - askLots) / (bidLots + askLots);
}
