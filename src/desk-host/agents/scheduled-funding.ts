import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { FundingSchedule } from "../../desk/model/funding.ts";

interface Reader {
  /** The Unix time at which the run began. */
  readonly originMs: number;
  /** Whether the strategy has declared `fundingPaid`. */
  readonly readsPaid: boolean;
}

/**
 * Gives one agent's bars the funding of a simulated market. It is 0 before the first payment, and where there is none.
 * A payment at the very close, or between two bars, goes to the next bar.
 */
export function scheduledFunding(
  scheduleOf: (market: Market) => FundingSchedule | undefined,
  { originMs, readsPaid }: Reader,
): (bar: Bar) => Bar {
  const lastClosesMs = new Map<Market, number>();
  return (bar) => {
    const schedule = scheduleOf(bar.market);
    if (schedule === undefined) return { ...bar, fundingRate: 0, ...(readsPaid && { fundingPaid: 0 }) };
    const { everyNs } = schedule;
    const paidBefore = (timeMs: number): number =>
      Math.max(0, Math.ceil(((timeMs - originMs) * NS_PER_MILLISECOND) / everyNs) - 1);
    const sinceMs = Math.min(bar.openMs, lastClosesMs.get(bar.market) ?? Infinity);
    lastClosesMs.set(bar.market, bar.closeMs);
    const count = paidBefore(bar.closeMs);
    let fundingPaid = 0;
    for (let payment = paidBefore(sinceMs) + 1; payment <= count; payment++)
      fundingPaid += schedule.rateAt(payment * everyNs);
    const fundingRate = count === 0 ? 0 : schedule.rateAt(count * everyNs);
    return { ...bar, fundingRate, ...(readsPaid && { fundingPaid }) };
  };
}
