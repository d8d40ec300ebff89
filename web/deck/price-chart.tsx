import { clockText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { type OrderMarker, OwnOrdersOverlay } from "./own-orders-overlay.ts";
import { cssToken } from "../parts/series-chart.tsx";
import type { FillRow, IntentRow, RunInfo } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useLayoutEffect, useMemo, useRef } from "react";
import {
  BaselineSeries,
  CandlestickSeries,
  createChart,
  type IChartApi,
  type IPriceLine,
  type ISeriesApi,
  LineStyle,
  LineType,
  type UTCTimestamp,
} from "lightweight-charts";

const FITTED_BARS_MIN = 100;

interface Chart {
  readonly api: IChartApi;
  readonly candles: ISeriesApi<"Candlestick">;
  readonly position: ISeriesApi<"Baseline"> | undefined;
  readonly cost: IPriceLine;
  readonly overlay: OwnOrdersOverlay;
}

/** Grey candles under the desk's fills, denials and working orders. Values stay in ticks and lots until labelled. */
export function PriceChart(): ReactNode {
  const {
    run,
    history: { bars, points, fills, intents },
    desk,
    deskIndex,
    market,
    theme,
  } = useFlight();
  const ref = useRef<HTMLDivElement>(null);
  const chart = useRef<Chart>(undefined);
  const deskName = desk?.name ?? null;
  // A new setup means a new chart, which every effect below fills again.
  const setup = useMemo(() => ({ run, market, hasPosition: deskName !== null }), [run, market, theme, deskName]);
  useLayoutEffect(() => {
    if (ref.current !== null) chart.current = build(ref.current, setup);
    return () => {
      chart.current?.api.remove();
      chart.current = undefined;
    };
  }, [setup]);

  useLayoutEffect(() => {
    const own = bars.filter((bar) => bar.market === market);
    plot(chart.current?.candles, own, ({ timeNs, open, high, low, close }) => ({
      time: barTime(run, timeNs),
      open,
      high,
      low,
      close,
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

  const markers = useMemo(() => {
    // One marker for each bar and kind, or a busy desk would hide the prices.
    const filled: OrderMarker[] = [];
    const refused = new Map<number, OrderMarker>();
    const isOwn = (row: FillRow | IntentRow): boolean =>
      row.market === market && (row.desk === null || row.desk === deskName);
    const markedFromNs = { buy: Infinity, sell: Infinity };
    for (let index = fills.length - 1; index >= 0; index--) {
      const fill = fills[index];
      const { timeNs, side, priceTicks } = fill;
      if (timeNs >= markedFromNs[side] || !isOwn(fill)) continue;
      markedFromNs[side] = timeNs - (timeNs % run.barNs);
      filled.push({ time: barTime(run, timeNs), side, priceTicks });
    }
    for (const intent of intents.filter(({ verdict }) => verdict !== "allowed")) {
      const { timeNs, side } = intent;
      const priceTicks = intent.midTicks ?? intent.priceTicks;
      if (intent.isShadow || !isOwn(intent) || priceTicks === null) continue;
      const time = barTime(run, timeNs);
      refused.set(time, { time, side, priceTicks, refusal: intent });
    }
    return [...filled, ...refused.values()];
  }, [run, fills, intents, market, deskName]);

  const orders = desk?.orders.filter((order) => order.market === market) ?? [];
  // Each update brings new objects, but only a new side or price needs a repaint.
  const ordersKey = orders.map(({ side, priceTicks }) => `${side}${priceTicks}`).join();
  const costTicks = desk?.positions.find((held) => held.market === market && held.lots !== 0)?.costTicks ?? null;
  useLayoutEffect(() => {
    const isHeld = costTicks !== null;
    chart.current?.overlay.show(markers, orders);
    // This repaints the overlay too. Its own `requestUpdate` would lay the chart out again and paint it in two frames.
    chart.current?.cost.applyOptions({ price: costTicks ?? 0, lineVisible: isHeld, axisLabelVisible: isHeld });
  }, [setup, markers, ordersKey, costTicks]);

  return (
    <div
      className="chart"
      ref={ref}
      role="img"
      aria-label={`Price of ${marketText(run, market)} with own fills and orders`}
    />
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
  const cost = candles.createPriceLine({ price: 0, color: grey, lineStyle: LineStyle.Dashed });
  return { api, cost, candles, position, overlay };
}
