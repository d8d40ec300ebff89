import type { RoundTrip } from "../../results/performance/track-record.ts";
import { legsOf } from "../../results/performance/whole-trades.ts";

/** The words of a trade, which many trades share. */
export interface TradeLabel extends Pick<RoundTrip, "agent" | "member" | "tag" | "exitReason"> {
  readonly side: RoundTrip["side"] | "hedged";
  /** Of each leg. */
  readonly markets: readonly Pick<RoundTrip, "instrument" | "venue">[];
}

export const TRADE_COLUMNS = ["entryMs", "exitMs", "profit", "label", "twins"] as const;

/**
 * What it takes to sort and search a run's trades without reading them. `label` is a place in `labels`, and `twins` counts
 * the earlier trades of the same agent and market with the same time of entry.
 */
export interface TradeIndex extends Readonly<Record<(typeof TRADE_COLUMNS)[number], Float64Array>> {
  readonly labels: () => readonly TradeLabel[];
}

export function ownerKey({ agent, instrument, venue = "" }: Pick<RoundTrip, "agent" | "instrument" | "venue">): string {
  return `${agent} ${instrument} ${venue}`.trim();
}

export function indexOfTrades(trades: readonly RoundTrip[]): TradeIndex {
  const [entryMs, exitMs, profit, label, twins] = TRADE_COLUMNS.map(() => new Float64Array(trades.length));
  const labels: TradeLabel[] = [];
  const owners = new Map<string, { last: number; readonly labels: Map<string, number> }>();
  for (const [at, trade] of trades.entries()) {
    const { agent, member, tag, exitReason, legs } = trade;
    const owner = owners.getOrInsertComputed(ownerKey(trade), () => ({ last: -1, labels: new Map() }));
    const side = legs === undefined ? trade.side : "hedged";
    const words = `${side}\n${tag}\n${exitReason}\n${legs?.map((leg) => ownerKey(leg)).join()}`;
    label[at] = owner.labels.getOrInsertComputed(words, () => {
      const markets = legsOf(trade).map(({ instrument, venue }) => ({ instrument, venue }));
      return labels.push({ agent, member, side, tag, exitReason, markets }) - 1;
    });
    if (entryMs[owner.last] === trade.entryMs) twins[at] = twins[owner.last] + 1;
    entryMs[at] = trade.entryMs;
    exitMs[at] = trade.exitMs;
    profit[at] = trade.profit;
    owner.last = at;
  }
  return { entryMs, exitMs, profit, label, twins, labels: () => labels };
}
