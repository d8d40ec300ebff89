// A desk hears of funding after it was paid, often when the trade has ended. So its trades get their funding afterwards.
import type { RoundTrip, TrackRecord } from "./track-record.ts";

/** What one agent of a desk has paid for a position. */
export interface FundingPaid extends Pick<RoundTrip, "agent" | "instrument"> {
  readonly venue: string;
  /** The name under which the desk's summary has it: the agent's strategy, or `house`. */
  readonly book: string;
  /** A time at which the position was held. */
  readonly timeMs: number;
  /** Negative if it was received. */
  readonly amount: number;
}

/** Less than this of an overhead is left by rounding. */
const ROUNDING = 1e-7;

/** Moves funding from a record's overheads, which have all of it, to the trades that it was paid for. */
export function withTradeFunding(record: TrackRecord, payments: readonly FundingPaid[]): TrackRecord {
  if (payments.length === 0) return record;
  const overheads = new Map(record.overheads);
  const all = fundedTrades([...record.trades, ...record.openTrades], payments, ({ book, amount }) =>
    overheads.set(book, (overheads.get(book) ?? 0) - amount),
  );
  return {
    ...record,
    trades: all.slice(0, record.trades.length),
    openTrades: all.slice(record.trades.length),
    overheads: new Map([...overheads].filter(([, amount]) => Math.abs(amount) > ROUNDING)),
  };
}

/**
 * @param trades those of one agent and market in the order of their entries
 * @param onCharged hears of each payment that has found its trade
 */
export function fundedTrades(
  trades: readonly RoundTrip[],
  payments: readonly FundingPaid[],
  onCharged: (payment: FundingPaid) => void = () => undefined,
): RoundTrip[] {
  const byOwner = Map.groupBy(trades, ownerOf);
  const paid = new Map<RoundTrip, number>();
  for (const payment of payments) {
    const own = byOwner.get(ownerOf(payment)) ?? byOwner.get(ownerOf({ ...payment, venue: undefined })) ?? [];
    const trade = tradeAt(own, payment.timeMs);
    if (trade === undefined) continue;
    paid.set(trade, (paid.get(trade) ?? 0) + payment.amount);
    onCharged(payment);
  }
  return trades.map((trade) => charged(trade, paid.get(trade)));
}

/** The last one that had been entered by a time. */
function tradeAt(trades: readonly RoundTrip[], timeMs: number): RoundTrip | undefined {
  let low = 0;
  let high = trades.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (trades[middle].entryMs <= timeMs) low = middle + 1;
    else high = middle;
  }
  return trades[low - 1];
}

function charged(trade: RoundTrip, amount: number | undefined): RoundTrip {
  if (amount === undefined) return trade;
  const profit = trade.profit - amount;
  const entryValue = trade.qty * Math.abs(trade.entryPrice) * (trade.pointValue ?? 1);
  return {
    ...trade,
    funding: trade.funding + amount,
    profit,
    return: entryValue === 0 ? undefined : profit / entryValue,
  };
}

function ownerOf({ agent, instrument, venue }: Pick<RoundTrip, "agent" | "instrument" | "venue">): string {
  return `${agent} ${instrument} ${venue}`;
}
