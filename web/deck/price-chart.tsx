import { clockText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { type OrderMarker, OwnOrdersOverlay } from "./own-orders-overlay.ts";
import { cssToken } from "../parts/series-chart.tsx";
import type { FillRow, IntentRow, RunInfo } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useMemo, useRef } from "react";
import {
  BaselineSeries,
  CandlestickSeries,
  createChart,
  type IChartApi,
  type ISeriesApi,
  LineStyle,
  LineType,
  type UTCTimestamp,
} from "lightweight-charts";

interface Chart {
  readonly api: IChartApi;
  readonly candles: ISeriesApi<"Candlestick">;
  readonly position: ISeriesApi<"Baseline"> | undefined;
  readonly overlay: OwnOrdersOverlay;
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
  const chart = useRef<Chart>(undefined);
  const deskName = desk?.name ?? null;
  // A new setup means a new chart, which every effect below fills again.
  const setup = useMemo(() => ({ run, market, hasPosition: deskName !== null }), [run, market, theme, deskName]);
  useEffect(() => {
    if (ref.current !== null) chart.current = build(ref.current, setup);
    return () => {
      chart.current?.api.remove();
      chart.current = undefined;
    };
  }, [setup]);

  useEffect(() => {
    chart.current?.candles.setData(
      bars
        .filter((bar) => bar.market === market)
        .map(({ timeNs, open, high, low, close }) => ({ time: barTime(run, timeNs), open, high, low, close })),
    );
  }, [setup, bars]);

  useEffect(() => {
    // A point is sampled at the end of its bar.
    const byBar = new Map(
      points.map(({ timeNs, positionLots }) => [barTime(run, Math.max(0, timeNs - 1)), positionLots[market]]),
    );
    chart.current?.position?.setData(Array.from(byBar, ([time, value]) => ({ time, value })));
  }, [setup, points]);

  const markers = useMemo(() => {
    // One marker for each bar and kind, or a busy desk would hide the prices.
    const byBar = new Map<string, OrderMarker>();
    const isOwn = (row: FillRow | IntentRow): boolean => row.market === market && row.desk === deskName;
    for (const { timeNs, side, priceTicks } of fills.filter(isOwn)) {
      const time = barTime(run, timeNs);
      byBar.set(`${time} ${side}`, { time, side, priceTicks });
    }
    for (const intent of intents) {
      const { timeNs, side, verdict, rule } = intent;
      const priceTicks = intent.midTicks ?? intent.priceTicks;
      if (verdict === "allowed" || !isOwn(intent) || priceTicks === null) continue;
      const time = barTime(run, timeNs);
      byBar.set(`${time}`, { time, side, priceTicks, refusal: labelText(`${verdict}: ${rule}`) });
    }
    return [...byBar.values()];
  }, [run, fills, intents, market, deskName]);

  const orders = desk?.orders.filter((order) => order.market === market) ?? [];
  // Each update brings new objects, but only a new side or price needs a repaint.
  const ordersKey = orders.map(({ side, priceTicks }) => `${side}${priceTicks}`).join();
  useEffect(() => chart.current?.overlay.show(markers, orders), [setup, markers, ordersKey]);

  const costTicks = desk?.positions.find((held) => held.market === market && held.lots !== 0)?.costTicks ?? null;
  useEffect(() => {
    const candles = chart.current?.candles;
    if (candles === undefined || costTicks === null) return undefined;
    const line = candles.createPriceLine({
      price: costTicks,
      color: candles.options().downColor,
      lineStyle: LineStyle.Dashed,
    });
    return () => chart.current?.candles.removePriceLine(line);
  }, [setup, costTicks]);

  return (
    <div
      className="chart"
      ref={ref}
      role="img"
      aria-label={`Price of ${marketText(run, market)} with own fills and orders`}
    />
  );
}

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
    rightPriceScale: { entireTextOnly: true, borderVisible: false },
    timeScale: {
      borderVisible: false,
      timeVisible: true,
      barSpacing: 7,
      rightOffset: 12,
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
  const overlay = new OwnOrdersOverlay();
  candles.attachPrimitive(overlay);
  return { api, candles, position, overlay };
}
