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
  let low = 0;
  let high = timeMs.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeMs[middle] < closeMs) low = middle + 1;
    else high = middle;
  }
  return low === 0 ? undefined : rate[low - 1];
}

export function withFundingRate(bar: Bar, paid: PaidRates | undefined): Bar {
  const fundingRate = paid && ratePaidBefore(paid, bar.closeMs);
  return fundingRate === undefined ? bar : { ...bar, fundingRate };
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
