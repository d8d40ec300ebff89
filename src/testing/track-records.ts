import { DAY_MS } from "../core/bar-interval.ts";
import type { TrackDetails, TrackFill, TrackRecord } from "../results/performance/track-record.ts";
import { TrackRecorder } from "../results/performance/track-recorder.ts";

export const DETAILS: TrackDetails = { name: "test", mode: "backtest", instrument: "ACME" };
export const START_MS = Date.UTC(2020, 0, 1);

/** A record with one mark a day. `equity` begins with the starting balance. */
export function dailyRecord(equity: readonly number[], fills: readonly TrackFill[] = [], prices = equity): TrackRecord {
  const recorder = new TrackRecorder({
    currency: "USD",
    startingCash: equity[0],
    startMs: START_MS,
    startPrice: prices[0],
  });
  for (const fill of fills) recorder.fill(fill);
  for (let day = 1; day < equity.length; day++) recorder.mark(START_MS + day * DAY_MS, equity[day], prices[day]);
  return recorder.finish(DETAILS);
}

/** A fill at the start of a day; a negative quantity sells. */
export function fillOn(day: number, qty: number, price: number, fee = 0): TrackFill {
  const side = qty > 0 ? "buy" : "sell";
  return {
    timeMs: START_MS + day * DAY_MS,
    agent: "ann",
    instrument: "ACME",
    side,
    qty: Math.abs(qty),
    price,
    fee,
  };
}

/** The fills of one trade a day with these profits. */
export function fillsFor(profits: readonly number[]): TrackFill[] {
  return profits.flatMap((profit, day) => [fillOn(day, 1, 2_000), fillOn(day + 1, -1, 2_000 + profit)]);
}
