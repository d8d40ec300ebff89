import { powerOfTen } from "../../core/decimal.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { makerParts } from "../../results/performance/maker/maker-parts.ts";
import { type MakerTrack, readByAgents } from "../../results/performance/maker/maker-result.ts";
import { netProfit } from "../../results/performance/performance.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import { MakerMeter } from "./maker-meter.ts";
import type { Sleeve } from "../engine/sleeve.ts";

export function attachMeters(sleeves: readonly Sleeve[]): void {
  const decimals = Math.max(...sleeves.map(({ desk }) => desk.market.instrument.quoteDecimals));
  for (const { desk } of sleeves) desk.meter = new MakerMeter(desk, decimals);
}

interface Ending {
  readonly record: TrackRecord;
  readonly originMs: number;
  /** By symbol: the price at which the profit values a position. */
  readonly marks: ReadonlyMap<string, { readonly price: number }>;
}

/** Undefined without meters. */
export function makerTrackOf(sleeves: readonly Sleeve[], { record, originMs, marks }: Ending): MakerTrack | undefined {
  const meters = sleeves.flatMap(({ desk }) => desk.meter ?? []);
  if (meters.length === 0) return undefined;
  const [{ decimals }] = meters;
  const scale = powerOfTen(decimals);
  const endNs = Math.max(...sleeves.map(({ desk }) => desk.nowNs));
  const markets = meters.map((meter, at) => {
    const { symbol } = sleeves[at].terms.bars;
    return meter.marketAt(endNs, symbol, marks.get(symbol)?.price ?? 0);
  });
  const { funding, borrow, model } = record.costs;
  const dividends = sum([...record.trades, ...record.openTrades].map((trade) => trade.dividends ?? 0));
  const cashUnits = record.startingCash * scale;
  // The equity is a float, to which each market adds. Beyond 2^53 units, each fill rounds the cash too.
  const roundedSteps = markets.length + 1 + (cashUnits > Number.MAX_SAFE_INTEGER / 2 ? record.fills.length : 0);
  const units = makerParts(markets, {
    profit: netProfit(record) * scale,
    netFees: sum(markets.map(({ state }) => state.sums.feeUnits - state.sums.rebateUnits)),
    funding: 0 - funding * scale,
    other: ((record.interest ?? 0) + dividends - borrow - model) * scale,
    rounding: roundedSteps * Number.EPSILON * cashUnits,
  });
  return { reads: readByAgents(sleeves.map(({ host }) => host.agent)), decimals, units, markets, originMs };
}
