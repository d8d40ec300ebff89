import { clockText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { cssToken } from "../parts/series-chart.tsx";
import type { FillRow, IntentRow, RunInfo, SideName } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useRef, useState } from "react";
import {
  BaselineSeries,
  CandlestickSeries,
  createChart,
  createSeriesMarkers,
  type IChartApi,
  type ISeriesApi,
  type ISeriesMarkersPluginApi,
  LineStyle,
  LineType,
  type SeriesMarker,
  type Time,
  type UTCTimestamp,
} from "lightweight-charts";

interface Chart {
  readonly api: IChartApi;
  readonly candles: ISeriesApi<"Candlestick">;
  readonly position: ISeriesApi<"Baseline"> | undefined;
  readonly markers: ISeriesMarkersPluginApi<Time>;
  readonly colours: Readonly<Record<SideName | "denied" | "cost", string>>;
}

/** Grey candles under the desk's fills, denials and working orders. Values stay in ticks and lots until labelled. */
export function PriceChart(): ReactNode {
  const {
    run,
    history: { bars, points, fills, intents },
    desk,
    market,
    theme,
  } = useFlight();
  const ref = useRef<HTMLDivElement>(null);
  const [chart, setChart] = useState<Chart>();
  const deskName = desk?.name ?? null;
  useEffect(() => {
    if (ref.current === null) return undefined;
    const created = build(ref.current, { run, market, hasPosition: deskName !== null });
    setChart(created);
    // The effects below use the old chart until the next render.
    return () => void setTimeout(() => created.api.remove());
  }, [run, market, theme, deskName]);

  useEffect(() => {
    chart?.candles.setData(
      bars
        .filter((bar) => bar.market === market)
        .map(({ timeNs, open, high, low, close }) => ({ time: barTime(run, timeNs), open, high, low, close })),
    );
  }, [chart, bars]);

  useEffect(() => {
    // A point is sampled at the end of its bar.
    const byBar = new Map(
      points.map(({ timeNs, positionLots }) => [barTime(run, Math.max(0, timeNs - 1)), positionLots[market]]),
    );
    chart?.position?.setData(Array.from(byBar, ([time, value]) => ({ time, value })));
  }, [chart, points]);

  useEffect(() => {
    if (chart === undefined) return;
    // One marker for each bar and kind, or a busy desk would hide the prices.
    const markers = new Map<string, SeriesMarker<UTCTimestamp>>();
    const isOwn = (row: FillRow | IntentRow): boolean => row.market === market && row.desk === deskName;
    for (const { timeNs, side, priceTicks } of fills.filter(isOwn)) {
      const time = barTime(run, timeNs);
      markers.set(`${time} ${side}`, {
        time,
        price: priceTicks,
        color: chart.colours[side],
        size: 0.6,
        ...FILL_MARKERS[side],
      });
    }
    const refused = intents.filter((intent) => isOwn(intent) && intent.verdict !== "allowed");
    for (const intent of refused) {
      const time = barTime(run, intent.timeNs);
      const text = intent === refused.at(-1) ? `${labelText(intent.verdict)}: ${labelText(intent.rule ?? "")}` : "";
      markers.set(`${time}`, {
        time,
        position: "aboveBar",
        shape: "circle",
        color: chart.colours.denied,
        size: 0.3,
        text,
      });
    }
    chart.markers.setMarkers([...markers.values()].sort((a, b) => a.time - b.time));
  }, [chart, fills, intents]);

  useEffect(() => {
    if (chart === undefined || desk === undefined) return;
    const { candles, colours } = chart;
    for (const line of candles.priceLines()) candles.removePriceLine(line);
    for (const order of desk.orders)
      if (order.market === market && order.priceTicks !== null)
        candles.createPriceLine({
          price: order.priceTicks,
          color: colours[order.side],
          lineStyle: LineStyle.SparseDotted,
          axisLabelVisible: false,
        });
    const held = desk.positions.find((position) => position.market === market && position.lots !== 0);
    if (held !== undefined && held.costTicks !== null)
      candles.createPriceLine({
        price: held.costTicks,
        color: colours.cost,
        lineStyle: LineStyle.Dashed,
        title: `${held.lots > 0 ? "Long" : "Short"} ${quantityText(run, market, Math.abs(held.lots))}`,
      });
  }, [chart, desk]);

  return (
    <div
      className="chart"
      ref={ref}
      role="img"
      aria-label={`Price of ${marketText(run, market)} with own fills and orders`}
    />
  );
}

const FILL_MARKERS = {
  buy: { position: "atPriceBottom", shape: "arrowUp" },
  sell: { position: "atPriceTop", shape: "arrowDown" },
} as const;

function barTime({ startNs, barNs }: RunInfo, timeNs: number): UTCTimestamp {
  return ((startNs + timeNs - (timeNs % barNs)) / 1e9) as UTCTimestamp;
}

function build(
  element: HTMLElement,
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
    rightPriceScale: { borderVisible: false },
    timeScale: {
      borderVisible: false,
      timeVisible: true,
      barSpacing: 7,
      rightOffset: 10,
      tickMarkFormatter: timeFormatter,
    },
  });
  const candles = api.addSeries(CandlestickSeries, {
    upColor: panel,
    downColor: grey,
    borderColor: grey,
    wickColor: grey,
    priceLineColor: cssToken("text"),
    priceLineStyle: LineStyle.SparseDotted,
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
  return {
    api,
    candles,
    position,
    markers: createSeriesMarkers(candles),
    colours: { buy: cssToken("gain"), sell: cssToken("loss"), denied: cssToken("warning"), cost: fill },
  };
}
