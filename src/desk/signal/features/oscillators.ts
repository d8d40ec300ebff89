import type { Bar, Feature } from "./feature.ts";
import { ExponentialAverage, WilderAverage } from "./moving-average.ts";

/**
 * Relative strength index (Wilder 1978) of the bars' closes: 100 where they only rose, 0 where they only fell.
 * Textbooks differ on closes that never moved; 50 keeps a quiet market from looking overbought.
 */
export class Rsi implements Feature {
  readonly #gains: WilderAverage;
  readonly #losses: WilderAverage;
  #closeTicks = 0;

  constructor(length: number) {
    this.#gains = new WilderAverage(length);
    this.#losses = new WilderAverage(length);
  }

  get value(): number {
    const gains = this.#gains.value;
    const losses = this.#losses.value;
    if (losses === 0) return gains === 0 ? 50 : 100;
    return 100 - 100 / (gains / losses + 1);
  }

  onBar({ closeTicks }: Bar): void {
    if (this.#closeTicks !== 0) {
      const change = closeTicks - this.#closeTicks;
      this.#gains.add(Math.max(0, change));
      this.#losses.add(Math.max(0, -change));
    }
    this.#closeTicks = closeTicks;
  }
}

/** How far a fast average of the closes is above a slow one. */
export class Macd implements Feature {
  readonly #fast: ExponentialAverage;
  readonly #slow: ExponentialAverage;

  constructor(fast: number, slow: number) {
    this.#fast = new ExponentialAverage(fast);
    this.#slow = new ExponentialAverage(slow);
  }

  get value(): number {
    return this.#fast.value - this.#slow.value;
  }

  onBar({ closeTicks }: Bar): void {
    this.#fast.add(closeTicks);
    this.#slow.add(closeTicks);
  }
}

/** An average of the MACD, which it crosses where a trend turns. */
export class MacdSignal implements Feature {
  readonly #macd: Macd;
  readonly #average: ExponentialAverage;

  constructor(fast: number, slow: number, signal: number) {
    this.#macd = new Macd(fast, slow);
    this.#average = new ExponentialAverage(signal);
  }

  get value(): number {
    return this.#average.value;
  }

  onBar(bar: Bar): void {
    this.#macd.onBar(bar);
    const macd = this.#macd.value;
    if (!Number.isNaN(macd)) this.#average.add(macd);
  }
}
