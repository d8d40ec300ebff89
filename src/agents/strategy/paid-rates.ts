import { firstFrom } from "../../core/first-from.ts";
import type { Bar } from "../bar.ts";

/** One funding payment: the share of a position's value that longs paid to shorts. */
export interface PaidRate {
  readonly timeMs: number;
  readonly rate: number;
}

/** The funding payments of one market, oldest first. */
export interface PaidRates {
  readonly timeMs: ArrayLike<number>;
  readonly rate: ArrayLike<number>;
}

/** A payment that is due at the very close does not count yet, since no exchange has published it by then. */
export function ratePaidBefore({ timeMs, rate }: PaidRates, closeMs: number): number | undefined {
  const count = firstFrom(timeMs, closeMs);
  return count === 0 ? undefined : rate[count - 1];
}

export function withFundingRate(bar: Bar, paid: PaidRates | undefined): Bar {
  const fundingRate = paid && ratePaidBefore(paid, bar.closeMs);
  return fundingRate === undefined ? bar : barWithRate(bar, fundingRate);
}

/** Gives bars their rates as `withFundingRate` does. It searches from the last bar's place, so bars in order cost a step each. */
export class RateCursor {
  readonly #paid: PaidRates;
  /** How many payments came before the last bar's close. */
  #count = 0;

  constructor(paid: PaidRates) {
    this.#paid = paid;
  }

  withRate(bar: Bar): Bar {
    const { timeMs, rate } = this.#paid;
    while (this.#count < timeMs.length && timeMs[this.#count] < bar.closeMs) this.#count++;
    while (this.#count > 0 && timeMs[this.#count - 1] >= bar.closeMs) this.#count--;
    return this.#count === 0 ? bar : barWithRate(bar, rate[this.#count - 1]);
  }
}

/** A spread that adds a field is slow, and a backtest with funding does this at every bar. */
export function barWithRate(bar: Bar, fundingRate: number): Bar {
  if (bar.adjustment !== undefined) return { ...bar, fundingRate };
  const { market, openMs, closeMs, open, high, low, close, volume } = bar;
  return { market, openMs, closeMs, open, high, low, close, volume, fundingRate };
}

/** From a feed that announces the next payment. The last announcement before its time is what is paid. */
export class AnnouncedRates implements PaidRates {
  readonly timeMs: number[] = [];
  readonly rate: number[] = [];

  announce(dueMs: number, rate: number): void {
    const timeMs = Math.round(dueMs / 1_000) * 1_000;
    if (timeMs > (this.timeMs.at(-1) ?? -Infinity)) this.timeMs.push(timeMs);
    if (timeMs === this.timeMs.at(-1)) this.rate[this.timeMs.length - 1] = rate;
  }
}
