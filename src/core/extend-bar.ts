import type { Lots, Ticks } from "./units.ts";

/** What a later part changes of a bar. */
export interface GrowingBar {
  high: number;
  low: number;
  close: number;
  volume: number;
}

/** Adds the next trade or candle to the bar that it belongs to. The bar keeps its opening. */
export function extendBar(bar: GrowingBar, part: Readonly<GrowingBar>): void {
  bar.high = Math.max(bar.high, part.high);
  bar.low = Math.min(bar.low, part.low);
  bar.close = part.close;
  bar.volume += part.volume;
}

/** Adds a trade to a bar that counts in ticks and lots. */
export function addTradeToBar(
  bar: Omit<GrowingBar, "volume"> & { lots: number },
  priceTicks: Ticks,
  qtyLots: Lots,
): void {
  bar.high = Math.max(bar.high, priceTicks);
  bar.low = Math.min(bar.low, priceTicks);
  bar.close = priceTicks;
  bar.lots += qtyLots;
}
