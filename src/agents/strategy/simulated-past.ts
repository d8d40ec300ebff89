import { DAY_MS } from "../../core/bar-interval.ts";
import type { RandomStream } from "../../core/random.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import { type BarCalendar, barBefore } from "./bar-calendar.ts";
import { priceOf, qtyOf } from "./plain-numbers.ts";

const DAILY_VOLATILITY = 0.02;
const STEPS_A_BAR = 4;

interface Past {
  readonly intervalMs: number;
  readonly count: number;
  /** Where the last bar closes. */
  readonly endMs: number;
  readonly endTicks: number;
  /** Where bars differ in length. */
  readonly calendar?: BarCalendar;
}

/** A simulated market has no past, so it gets a random walk, drawn backwards from its present price. Newest first. */
export function simulatedPast(
  market: Market,
  { intervalMs, count, endMs, endTicks, calendar }: Past,
  random: RandomStream,
): Bar[] {
  const sigma = DAILY_VOLATILITY * Math.sqrt(intervalMs / DAY_MS / STEPS_A_BAR);
  let ticks = endTicks;
  let openMs = endMs;
  return Array.from({ length: count }, () => {
    const path = [ticks, ...Array.from({ length: STEPS_A_BAR }, () => (ticks *= random.logNormal(0, sigma)))];
    const prices = path.map((each) => priceOf(market, Math.max(1, Math.round(each))));
    const period = calendar && barBefore(calendar, openMs, intervalMs);
    const closeMs = period?.endMs ?? openMs;
    openMs = period?.startMs ?? closeMs - intervalMs;
    const [open, high, low, close] = [prices[STEPS_A_BAR], Math.max(...prices), Math.min(...prices), prices[0]];
    return {
      market,
      openMs,
      closeMs,
      open,
      high,
      low,
      close,
      volume: qtyOf(market, random.integer(1, 1_000)),
    };
  });
}
