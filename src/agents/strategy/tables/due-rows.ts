// Which rows of weights a desk decides on at a close. A row is due once the bars of all its markets have closed.
import type { Bar } from "../../bar.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import { strategyOf } from "./follow-weights.ts";
import { periodOfRow, rowTimesOf } from "./row-times.ts";

/** The rows later than `afterMs`, up to and including that of `lastMs`. */
export interface DueRows {
  readonly afterMs: number;
  readonly lastMs: number;
}

type Histories = ReadonlyMap<Market, readonly Bar[]>;

/**
 * It goes by the histories and the clock alone, so that a restart changes nothing.
 * @returns undefined if the strategy's latest close completes no row
 */
export function dueRowsOf(agent: HostedAgent, histories: Histories): DueRows | undefined {
  const { closeMs } = strategyOf(agent);
  let previousMs = -Infinity;
  for (const bars of histories.values())
    previousMs = Math.max(previousMs, bars.findLast((bar) => bar.closeMs < closeMs)?.closeMs ?? -Infinity);
  const afterMs = lastCompleteRow(agent, histories, previousMs);
  const lastMs = lastCompleteRow(agent, histories, closeMs);
  return lastMs > afterMs ? { afterMs, lastMs } : undefined;
}

function lastCompleteRow(agent: HostedAgent, histories: Histories, closeMs: number): number {
  const { universe } = strategyOf(agent);
  const latestRowsBefore = (beforeMs: number): number[] =>
    Array.from(histories, ([market, bars]) => {
      const rowMsOf = rowTimesOf(universe, market);
      const last = bars.findLast((bar) => bar.closeMs <= closeMs && rowMsOf(bar.openMs) < beforeMs);
      return last === undefined ? -Infinity : rowMsOf(last.openMs);
    });
  const markets = [...histories.keys()];
  let latestRows = latestRowsBefore(Infinity);
  for (;;) {
    const rowMs = Math.max(...latestRows);
    const absent = markets.filter((_, at) => latestRows[at] < rowMs);
    if (!absent.some((market) => isStillOpen(agent, market, { rowMs, closeMs }))) return rowMs;
    latestRows = latestRowsBefore(rowMs);
  }
}

/** Whether a market is in the middle of its bar of a row at a close. */
function isStillOpen(
  agent: HostedAgent,
  market: Market,
  { rowMs, closeMs }: Readonly<Record<"rowMs" | "closeMs", number>>,
): boolean {
  const { universe, orders } = strategyOf(agent);
  const { port } = agent.host;
  const { startMs, endMs } = periodOfRow(universe, market, rowMs);
  if (endMs <= closeMs || port.store?.isSuspended(market) === true) return false;
  const opensMs = orders.closings.calendarOf?.(market).openFrom(startMs) ?? port.nextRowMs?.(market, startMs);
  return (opensMs ?? startMs) < endMs;
}
