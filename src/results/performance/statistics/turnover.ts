import { DAY_MS } from "../../../core/bar-interval.ts";
import { mean, ratio, sum } from "../../../core/statistics/descriptive.ts";
import type { TrackFill, TrackRecord } from "../track-record.ts";

/** Annual turnover: Σ notional of fills / mean closing equity / years. Undefined for less than a day. */
export function turnover({ fills, daily, startMs, endMs }: TrackRecord): number | null {
  const days = (endMs - startMs) / DAY_MS;
  const notional = sum(fills.map((fill) => valueOf(fill)));
  const equity = mean(daily.equity.slice(1));
  return days < 1 || equity < 0 ? null : ratio(notional * 365, equity * days);
}

/** What a fill moves, in the account's currency, also at a price below zero. */
export function valueOf({ price, qty, pointValue = 1 }: TrackFill): number {
  return Math.abs(price) * qty * pointValue;
}
