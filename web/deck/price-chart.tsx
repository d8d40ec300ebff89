import { clockText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { useLive } from "../session/paced.tsx";
import { ChartEdge } from "./chart-edge.ts";
import { MarkerOverlay } from "./marker-overlay.ts";
import { barStart, barTime } from "./bar-time.ts";
import { markersOf } from "./order-markers.ts";
import { cssToken } from "../parts/drawing.ts";
import type { RunInfo } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useCallback, useLayoutEffect, useMemo, useRef } from "react";
import {
  BaselineSeries,
  CandlestickSeries,
  createChart,
  type IChartApi,
  type IPriceLine,
  type ISeriesApi,
  LineStyle,
  LineType,
} from "lightweight-charts";

const FITTED_BARS_MIN = 100;
/** The edge paints the last bar. The library still needs it, to scale its axes. */
const BLANK = { color: "transparent", borderColor: "transparent", wickColor: "transparent" };

interface Chart {
  readonly api: IChartApi;
  readonly candles: ISeriesApi<"Candlestick">;
  readonly position: ISeriesApi<"Baseline"> | undefined;
  readonly cost: IPriceLine;
  readonly overlay: MarkerOverlay;
  readonly edge: ChartEdge;
}

/** Grey candles under the desk's fills, denials and working orders. Values stay in ticks and lots until labelled. */
export function PriceChart(): ReactNode {
  const flight = useFlight();
  const { run, history, desk, deskIndex, market, theme } = flight;
  const { bars, points, fills, intents } = history;
  const ref = useRef<HTMLDivElement>(null);
  const edgeRef = useRef<HTMLCanvasElement>(null);
  const chart = useRef<Chart>(undefined);
  const deskName = desk?.name ?? null;
  // A new setup means a new chart, which every effect below fills again.
  const setup = useMemo(() => ({ run, market, hasPosition: deskName !== null }), [run, market, theme, deskName]);
  useLayoutEffect(() => {
    if (ref.current !== null && edgeRef.current !== null) chart.current = build(ref.current, edgeRef.current, setup);
    return () => {
      chart.current?.api.remove();
      chart.current = undefined;
    };
  }, [setup]);

  useLayoutEffect(() => {
    const own = bars.filter((bar) => bar.market === market);
    plot(chart.current?.candles, own, ({ id, timeNs, open, high, low, close }) => ({
      time: barTime(run, timeNs),
      open,
      high,
      low,
      close,
      ...(id === own.at(-1)?.id && BLANK),
    }));
    if (run.isOnBars === true && own.length > FITTED_BARS_MIN) chart.current?.api.timeScale().fitContent();
  }, [setup, bars]);

  useLayoutEffect(() => {
    // A point is sampled at the end of its bar.
    plot(chart.current?.position, points, ({ timeNs, positionLots }) => ({
      time: barTime(run, run.isOnBars === true ? timeNs : Math.max(0, timeNs - 1)),
      value: positionLots[deskIndex][market],
    }));
  }, [setup, points]);

  const edgeNs = barStart(run, bars.findLast((bar) => bar.market === market)?.timeNs ?? 0);
  const costTicks = flight.position?.costTicks ?? null;
  useLayoutEffect(() => {
    chart.current?.overlay.show(markersOf(flight), edgeNs);
    // This repaints the overlay too. Its own `requestUpdate` would lay the chart out again and paint it in two frames.
    chart.current?.cost.applyOptions({ price: costTicks ?? 0, lineVisible: costTicks !== null });
  }, [setup, fills, intents, deskName, edgeNs, costTicks]);

  useLive(useCallback((newest) => chart.current?.edge.show(newest), [setup]));

  return (
    <div className="chart" role="img" aria-label={`Price of ${marketText(run, market)} with own fills and orders`}>
      <div ref={ref} />
      <canvas ref={edgeRef} />
    </div>
  );
}

const plotted = new WeakMap<object, readonly object[]>();

/** Hands a series only its last rows, if the earlier ones are those that it has. */
function plot<Row extends object, Item extends { time: unknown }>(
  series: { setData(items: NoInfer<Item>[]): void; update(item: NoInfer<Item>): void } | undefined,
  rows: readonly Row[],
  itemOf: (row: Row) => Item,
): void {
  if (series === undefined) return;
  const before = plotted.get(series) ?? [];
  const last = before.length - 1;
  plotted.set(series, rows);
  if (last > 0 && rows.length > last && rows[last - 1] === before[last - 1])
    for (const row of rows.slice(last)) series.update(itemOf(row));
  else series.setData([...new Map(rows.map(itemOf).map((item) => [item.time, item])).values()]);
}

function build(
  element: HTMLElement,
  edgeCanvas: HTMLCanvasElement,
  { run, market, hasPosition }: { run: RunInfo; market: number; hasPosition: boolean },
): Chart {
  const [grey, fill, line, panel] = ["market", "market-fill", "line", "panel"].map(cssToken);
  const timeFormatter = (seconds: number): string => clockText(run, seconds * 1e9 - run.startNs);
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
      tickMarkMaxCharacterLength: clockText(run, 0).length,
      rightOffset: 12,
      tickMarkFormatter: timeFormatter,
    },
  });
  const candles = api.addSeries(CandlestickSeries, {
    upColor: panel,
    downColor: grey,
    borderColor: grey,
    wickColor: grey,
    priceLineVisible: false,
    lastValueVisible: false,
    priceFormat: { type: "custom", minMove: 1, formatter: (ticks: number) => priceText(run, market, ticks) },
  });
  const position = hasPosition
    ? api.addSeries(
        BaselineSeries,
        {
          title: "Position",
          lineType: LineType.WithSteps,
          lineWidth: 1,
          priceLineVisible: false,
          // The last sample may be a bar old, and would contradict the positions panel.
          lastValueVisible: false,
          topLineColor: grey,
          bottomLineColor: grey,
          topFillColor1: fill,
          topFillColor2: fill,
          bottomFillColor1: fill,
          bottomFillColor2: fill,
          priceFormat: {
            type: "custom",
            minMove: 1,
            formatter: (lots: number) => quantityText(run, market, Math.round(lots)),
          },
        },
        1,
      )
    : undefined;
  api.panes()[0].setStretchFactor(5);
  const edge = new ChartEdge(edgeCanvas, api, candles);
  const overlay = new MarkerOverlay(run, edge);
  candles.attachPrimitive(overlay);
  const cost = candles.createPriceLine({ price: 0, color: grey, lineStyle: LineStyle.Dashed, axisLabelVisible: false });
  return { api, cost, candles, position, overlay, edge };
}
