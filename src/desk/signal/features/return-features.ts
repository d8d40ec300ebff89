import { ln } from "../../../core/portable-math.ts";
import type { Nanos } from "../../../core/units.ts";
import { NS_PER_MINUTE } from "../../../core/units.ts";
import type { QuoteEvent } from "../../model/market-event.ts";
import type { Bar, Feature } from "./feature.ts";
import { LastValues } from "./last-values.ts";
import { midOf } from "./touch-feature.ts";

/** Logarithm of the mid, over what it was at the end of the step so many steps back. */
export class Return implements Feature {
  readonly #closes: LastValues;
  #mid = Number.NaN;

  constructor(length: number) {
    this.#closes = new LastValues(length);
  }

  get value(): number {
    return this.#closes.isFull ? ln(this.#mid / this.#closes.oldest) : Number.NaN;
  }

  onQuote(quote: QuoteEvent): void {
    const mid = midOf(quote);
    if (mid > 0) this.#mid = mid;
  }

  onBar({ closeTicks }: Bar): void {
    this.#closes.push(closeTicks);
  }
}

/** Volatility per minute: the root mean square of recent steps' returns, scaled to a minute. */
export class Volatility implements Feature {
  value = Number.NaN;
  readonly #squares: LastValues;
  readonly #scale: number;
  #closeTicks = 0;

  constructor(length: number, stepNs: Nanos) {
    this.#squares = new LastValues(length);
    this.#scale = NS_PER_MINUTE / stepNs / length;
  }

  onBar({ closeTicks }: Bar): void {
    if (this.#closeTicks !== 0) {
      const step = ln(closeTicks / this.#closeTicks);
      this.#squares.push(step * step);
      if (this.#squares.isFull) this.value = Math.sqrt(this.#squares.sum() * this.#scale);
    }
    this.#closeTicks = closeTicks;
  }
}
