import { cssToken } from "./drawing.ts";
import { CandlestickSeries, createChart, type IChartApi, type ISeriesApi } from "lightweight-charts";

/** An empty chart of grey candles, in the present theme. */
export function candleChart(
  element: HTMLElement,
  timeFormatter: (seconds: number) => string,
  prices: { minMove: number; formatter: (price: number) => string },
  tickFormatter: typeof timeFormatter = timeFormatter,
): { api: IChartApi; candles: ISeriesApi<"Candlestick"> } {
  const [grey, line, panel] = ["market", "line", "panel"].map(cssToken);
  const api = createChart(element, {
    autoSize: true,
    // The logo needs inline styles, which the content security policy forbids. The help dialog has the attribution.
    layout: {
      background: { color: panel },
      textColor: cssToken("text-3"),
      fontSize: 11,
      fontFamily: cssToken("font"),
      attributionLogo: false,
      panes: { separatorColor: line },
    },
    grid: { vertLines: { color: line }, horzLines: { color: line } },
    localization: { locale: "en", timeFormatter },
    handleScroll: { vertTouchDrag: false },
    rightPriceScale: { entireTextOnly: true, borderVisible: false },
    timeScale: {
      borderVisible: false,
      timeVisible: true,
      barSpacing: 7,
      minBarSpacing: 0.1,
      tickMarkMaxCharacterLength: tickFormatter(60).length,
      rightOffset: 12,
      tickMarkFormatter: tickFormatter,
    },
  });
  const candles = api.addSeries(CandlestickSeries, {
    upColor: panel,
    downColor: grey,
    borderColor: grey,
    wickColor: grey,
    priceLineVisible: false,
    lastValueVisible: false,
    priceFormat: { type: "custom", ...prices },
  });
  return { api, candles };
}
