import { sum } from "../../core/statistics/descriptive.ts";
import { assetKeyOf, isSameMarket } from "./hedged-trades.ts";
import { netProfit } from "./performance.ts";
import type { RoundTrip, TrackFill, TrackRecord } from "./track-record.ts";
import { nearestPowerOfTen } from "../../core/contract-size.ts";

/** Opposite fills in two markets that are no further apart count as one step of a pair. */
const TOGETHER_MS = 60_000;

/** Where the profit of a run with hedged pairs came from. The parts add up to `profit`, so costs are negative. */
export interface CarryResult {
  readonly funding: number;
  /** What the gap between the legs' prices has brought, before slippage. */
  readonly basis: number;
  readonly fees: number;
  /** With spread and impact. */
  readonly slippage: number;
  /** The gain of all that had no opposite leg: rests, a leg that was alone, and other trades. */
  readonly unhedged: number;
  /** Interest, borrowing, dividends and model calls. */
  readonly other: number;
  readonly profit: number;
}

/** @param record with a trade for each leg */
export function carryOf(record: TrackRecord): CarryResult {
  const { costs, fills, trades, openTrades, interest = 0 } = record;
  const allFills = [...fills, ...openTrades.flatMap((trade) => closingFillOf(trade) ?? [])];
  const byAsset = Map.groupBy(allFills, (fill) => assetKeyOf(fill));
  const dividends = sum([...trades, ...openTrades].map((trade) => trade.dividends ?? 0));

  const profit = rounded(netProfit(record));
  const funding = rounded(-costs.funding);
  const basis = rounded(sum(Array.from(byAsset.values(), (own) => basisOf(own))));
  const fees = rounded(-costs.fees);
  const slippage = rounded(-costs.spread - costs.slippage - costs.impact);
  const other = rounded(interest + dividends - costs.borrow - costs.model);
  const unhedged = rounded(profit - funding - basis - fees - slippage - other);
  return { funding, basis, fees, slippage, unhedged, other, profit };
}

/** For all that was sold in one market and bought in another at the same time: the difference of the prices. */
function basisOf(fills: readonly TrackFill[]): number {
  let basis = 0;
  let unmatched: { readonly fill: TrackFill; size: number }[] = [];
  for (const fill of fills) {
    unmatched = unmatched.filter((each) => each.size > 0 && fill.timeMs - each.fill.timeMs <= TOGETHER_MS);
    let size = sizeOf(fill);
    for (const earlier of unmatched.toReversed()) {
      if (size === 0) break;
      if (earlier.fill.side === fill.side || isSameMarket(earlier.fill, fill)) continue;
      const scale = scaleOf(earlier.fill, fill);
      const matched = Math.min(size, earlier.size * scale);
      basis += matched * (proceedsOf(fill) + proceedsOf(earlier.fill) / scale);
      earlier.size -= matched / scale;
      size -= matched;
    }
    unmatched.push({ fill, size });
  }
  return basis;
}

/** How much of the other market a quantity of 1 in the one is. A contract may be on 1,000 coins, which its price shows. */
function scaleOf(one: TrackFill, other: TrackFill): number {
  return one.price > 0 && other.price > 0 ? nearestPowerOfTen(one.price / other.price) : 1;
}

/** What one unit would have brought at the mid. Negative for a purchase. */
function proceedsOf(fill: TrackFill): number {
  const { side, price, spread = 0, slippage = 0, impact = 0 } = fill;
  return (side === "sell" ? price : -price) + (spread + slippage + impact) / sizeOf(fill);
}

function sizeOf({ qty, pointValue = 1 }: TrackFill): number {
  return qty * pointValue;
}

function closingFillOf(trade: RoundTrip): TrackFill | undefined {
  const { agent, instrument, venue, pointValue, exitMs, heldQty, lastPrice } = trade;
  if (heldQty === undefined || lastPrice === undefined) return undefined;
  const side = trade.side === "long" ? "sell" : "buy";
  return { timeMs: exitMs, agent, instrument, venue, side, qty: heldQty, price: lastPrice, pointValue, fee: 0 };
}

function rounded(amount: number): number {
  return Number(amount.toFixed(8)) || 0;
}
