import { MS_PER_DAY } from "../calendar.ts";
import type { TrackRecord } from "../track-record.ts";
import { mean, ratio, sum } from "./moments.ts";

/** Annual turnover: Σ notional of fills / mean closing equity / years. Undefined for less than a day. */
export function turnover({ fills, daily, startMs, endMs }: TrackRecord): number | null {
  const days = (endMs - startMs) / MS_PER_DAY;
  const notional = sum(fills.map(({ price, qty }) => price * qty));
  return days < 1 ? null : ratio(notional * 365, mean(daily.equity.slice(1)) * days);
}
