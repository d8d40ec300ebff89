import type { MarketEvent } from "../../desk/model/market-event.ts";
import { BarWord, FundingRateWord, LiquidationWord, MarkPriceWord, TickerWord } from "../../model/market-statistics.ts";
import { RecordKind } from "../../model/record.ts";
import type { Side } from "../../model/side.ts";

/** A venue's statistics for an instrument. */
export type StatisticsEvent = MarketEvent & {
  readonly kind: "ticker" | "bar" | "markPrice" | "fundingRate" | "liquidation";
};

/** Writes an event as a record at `words[0…15]`, which has been 0. */
export function writeStatistics(
  words: Int32Array,
  doubles: Float64Array,
  { instrument, event }: { readonly instrument: number; readonly event: StatisticsEvent },
): void {
  words[0] = RecordKind[event.kind];
  words[TickerWord.instrument] = instrument;
  doubles[TickerWord.eventNs >> 1] = event.eventNs;
  switch (event.kind) {
    case "ticker":
      words[TickerWord.lastTicks] = event.lastTicks;
      doubles[TickerWord.volumeLots >> 1] = event.volumeLots;
      doubles[TickerWord.vwapTicks >> 1] = event.vwapTicks;
      break;
    case "bar":
      words[BarWord.openTicks] = event.openTicks;
      words[BarWord.highTicks] = event.highTicks;
      words[BarWord.lowTicks] = event.lowTicks;
      words[BarWord.closeTicks] = event.closeTicks;
      doubles[BarWord.openNs >> 1] = event.openNs;
      doubles[BarWord.closeNs >> 1] = event.closeNs;
      doubles[BarWord.volumeLots >> 1] = event.volumeLots;
      break;
    case "markPrice":
      doubles[MarkPriceWord.markTicks >> 1] = event.markTicks;
      break;
    case "fundingRate":
      doubles[FundingRateWord.rate >> 1] = event.rate;
      doubles[FundingRateWord.nextNs >> 1] = event.nextNs;
      break;
    case "liquidation":
      words[LiquidationWord.side] = event.side;
      words[LiquidationWord.priceTicks] = event.priceTicks;
      doubles[LiquidationWord.qtyLots >> 1] = event.qtyLots;
  }
}

/** Reads such a record; undefined where it is of another kind. */
export function readStatistics(
  head: Pick<MarketEvent, "market" | "sequence" | "eventNs" | "receiveNs">,
  words: Int32Array,
  doubles: Float64Array,
  at: number,
): StatisticsEvent | undefined {
  const number = (word: number): number => doubles[(at + word) >> 1];
  switch (words[at]) {
    case RecordKind.ticker:
      return {
        kind: "ticker",
        ...head,
        lastTicks: words[at + TickerWord.lastTicks],
        volumeLots: number(TickerWord.volumeLots),
        vwapTicks: number(TickerWord.vwapTicks),
      };
    case RecordKind.bar:
      return {
        kind: "bar",
        ...head,
        openTicks: words[at + BarWord.openTicks],
        highTicks: words[at + BarWord.highTicks],
        lowTicks: words[at + BarWord.lowTicks],
        closeTicks: words[at + BarWord.closeTicks],
        openNs: number(BarWord.openNs),
        closeNs: number(BarWord.closeNs),
        volumeLots: number(BarWord.volumeLots),
      };
    case RecordKind.markPrice:
      return { kind: "markPrice", ...head, markTicks: number(MarkPriceWord.markTicks) };
    case RecordKind.fundingRate:
      return {
        kind: "fundingRate",
        ...head,
        rate: number(FundingRateWord.rate),
        nextNs: number(FundingRateWord.nextNs),
      };
    case RecordKind.liquidation:
      return {
        kind: "liquidation",
        ...head,
        side: words[at + LiquidationWord.side] as Side,
        priceTicks: words[at + LiquidationWord.priceTicks],
        qtyLots: number(LiquidationWord.qtyLots),
      };
    default:
      return undefined;
  }
}
