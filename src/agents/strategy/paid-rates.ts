import type { Bar } from "../bar.ts";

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
