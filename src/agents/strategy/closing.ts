import type { Period } from "../../core/bar-interval.ts";
import { type BarCalendar, nextCloseMs } from "./bar-calendar.ts";
import { OWED_MS_MIN } from "./goals.ts";

/** An order leaves this long before a close, so that its fill comes before the bar. It is a tenth of a shorter bar. */
const LEAD_MS = 2_000;
/** The same where the market shuts, so that sales, purchases and a second attempt all find it open. */
const SHUTTING_LEAD_MS = 30_000;

/** When a desk trades for a close. All are Infinity if the market never trades again. */
export interface Closing {
  /** The end of the bar. */
  readonly closeMs: number;
  readonly sendMs: number;
  /** From then on, an order has missed this close. */
  readonly lateMs: number;
}

/** The first close for which an order that is decided on at `timeMs` is in time. */
export function closingAfter(calendar: BarCalendar, timeMs: number, intervalMs: number): Closing {
  const closeMs = nextCloseMs(calendar, timeMs, intervalMs);
  if (closeMs === Infinity) return { closeMs, sendMs: Infinity, lateMs: Infinity };

  const endMs = endOfTrading(calendar, calendar.periodOf(closeMs - 1, intervalMs));
  const shuts = calendar.openFrom(endMs) > endMs;
  const sendMs = endMs - Math.min(shuts ? SHUTTING_LEAD_MS : LEAD_MS, Math.ceil(intervalMs / 10));
  if (sendMs <= timeMs) return closingAfter(calendar, closeMs, intervalMs);
  return { closeMs, sendMs, lateMs: shuts ? endMs : endMs + Math.min(OWED_MS_MIN, Math.ceil(intervalMs / 2)) };
}

/** When the market stops trading in a bar in which it does trade, by bisection. */
function endOfTrading({ openFrom }: BarCalendar, bar: Period): number {
  let beforeMs = bar.startMs;
  let afterMs = bar.endMs;
  while (afterMs - beforeMs > 1) {
    const middleMs = Math.floor((beforeMs + afterMs) / 2);
    if (openFrom(middleMs) < bar.endMs) beforeMs = middleMs;
    else afterMs = middleMs;
  }
  return afterMs;
}
