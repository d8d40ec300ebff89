import { mean } from "../core/statistics/descriptive.ts";
import { NS_PER_SECOND } from "../core/units.ts";
import type { Statistics } from "../lab/realism/day-statistics.ts";
import { statisticsOf } from "../lab/realism/day-statistics.ts";
import { DayTape } from "../lab/realism/day-tape.ts";
import type { MarketRecorder } from "./market-recorder.ts";

/** The scorecard's statistics of a bench's day, and its mean spread over the seconds with both sides. */
export function factsOf({ quotes, trades, ordersAdded, ordersRemoved }: MarketRecorder): Statistics {
  const tape = Object.assign(new DayTape(), { ordersAdded, ordersCanceled: ordersRemoved });
  let next = 0;
  for (const [second, { bidTicks, askTicks }] of quotes.entries()) {
    const endNs = (second + 1) * NS_PER_SECOND;
    for (; next < trades.length && trades[next].timeNs < endNs; next++) {
      tape.advance(trades[next].timeNs, 0, 0);
      tape.execute(trades[next].side === "buy" ? 1 : -1, trades[next].qtyLots);
    }
    tape.advance(endNs, bidTicks, askTicks);
  }
  const both = quotes.filter(({ bidTicks, askTicks }) => bidTicks > 0 && askTicks > 0);
  return { ...statisticsOf(tape), spreadTicks: mean(both.map(({ bidTicks, askTicks }) => askTicks - bidTicks)) };
}
