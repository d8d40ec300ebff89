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
