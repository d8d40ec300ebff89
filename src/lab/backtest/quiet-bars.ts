import type { Bar } from "../../agents/bar.ts";
import { withFundingRate } from "../../agents/strategy/paid-rates.ts";
import { isHeld } from "../../agents/strategy/position-orders.ts";
import { closeOfRow, type BarCursor } from "./bar-cursor.ts";
import type { Sleeve } from "./sleeve.ts";
import type { Stage } from "./stage.ts";

/**
 * `StrategyPort.quietBars` for an account with one instrument.
 * @param cursor at the row that has just closed
 */
export function quietBars(sleeve: Sleeve, { chunk, row: last }: BarCursor, stage: Stage, countMax: number): Bar[] {
  const { desk, host, terms } = sleeve;
  const { ticker } = desk;
  const { intervalMs } = terms.bars;
  if (stage.barMs !== intervalMs || !isOnlyMovedByPrices(sleeve, stage)) return [];
  const { plan } = desk.venue.orders.exits;
  const entryMs = host.agent.strategy?.trades.open.get(desk.market)?.entryMs ?? Infinity;
  const bars = host.delayedBars;
  let handledMs = host.handledMs;
  let closedMs = ticker.closedMs;
  let count = 0;
  for (let row = last + 1; count < countMax && row < chunk.openMs.length; row++) {
    // Exits that go by age change after the handler of a bar.
    if (plan.changesAt(handledMs - entryMs) || chunk.openMs[row] >= stage.toMs) break;
    const closeMs = closeOfRow(chunk, row, intervalMs);
    if (!ticker.canSleep(chunk, row, closeMs, closedMs) || !desk.survives(chunk, row)) break;
    bars.push(ticker.barOf(chunk, row, closeMs));
    closedMs = closeMs;
    handledMs = bars[count++].closeMs;
  }
  const rates = host.port.ratesOf(desk.market);
  return bars.slice(0, count).map((bar) => withFundingRate(bar, rates));
}

/** Whether nothing else is pending that would call the agent, or change its orders or its cash. */
function isOnlyMovedByPrices({ desk, host }: Sleeve, { mail, interest, agents }: Stage): boolean {
  const mayCancel = desk.isWatched && desk.ticker.mayTrade;
  const orders = host.agent.strategy?.orders;
  const isWaiting = orders !== undefined && (orders.isWaiting || orders.working.in(desk.market).some(isHeld));
  const watchesOthers = agents[0].universe?.watched.length !== 0;
  return host.isIdle && mail.isEmpty && interest === undefined && !mayCancel && !isWaiting && !watchesOthers;
}
