import { priceOf } from "../../agents/strategy/plain-numbers.ts";
import { noteExits } from "../../results/performance/round-trips.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";

/** Has each trade of a market keep the path of its stop and its take-profit. */
export function recordExitPaths({ desk, books, loop }: Sleeve, { events }: Stage): void {
  const { market, ticker, account } = desk;
  const { exits } = desk.venue.orders;
  exits.onMoved = (isTrail) => {
    const { trade } = books.extremes;
    if (trade === undefined) return;
    const { stopTicks, profitTicks } = exits.nearest(account.lots);
    // On candles a stop trails at the close, while the clock still shows the opening.
    const timeMs = isTrail && events === undefined ? loop.rowEndMs : (loop.closingMs ?? ticker.nowMs);
    noteExits(trade, {
      timeMs,
      stop: stopTicks === undefined ? undefined : priceOf(market, stopTicks),
      target: profitTicks === undefined ? undefined : priceOf(market, profitTicks),
    });
  };
}
