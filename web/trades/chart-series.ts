import { axisText, plainText } from "../format.ts";
import { candleChart } from "../parts/candle-chart.ts";
import { cssToken } from "../parts/drawing.ts";
import { candleAt, type ColouredLine, panesOf } from "./lines.ts";
import { type NamedLevel, PriceReach } from "./price-reach.ts";
import type { SideName } from "../../src/runs/dashboard/state.ts";
import type { Candle, TradeChart, TradeView } from "../../src/runs/dashboard/trades/trade-views.ts";
import {
  type AutoscaleInfo,
  createSeriesMarkers,
  HistogramSeries,
  type IChartApi,
  type IPriceLine,
  type IRange,
  type ISeriesApi,
  type ISeriesMarkersPluginApi,
  LineSeries,
  LineStyle,
  LineType,
  type Point,
  type SeriesMarker,
  type Time,
  type UTCTimestamp,
} from "lightweight-charts";

const QUIET = { priceLineVisible: false, lastValueVisible: false, crosshairMarkerVisible: false } as const;
const CLICK_PX = 16;
/** The colours of the prices that can hold at present. */
export const LEVEL_COLOURS = { Last: "text", Entry: "text-2", Stop: "loss", "Take-profit": "gain" } as const;

export type Levels = Readonly<Partial<Record<keyof typeof LEVEL_COLOURS, number | undefined>>>;

export interface DrawnFill {
  readonly timeMs: number;
  readonly price: number;
  readonly side: SideName;
  readonly label?: string | undefined;
}

/** It has at least one candle. */
export interface Drawing extends Pick<TradeChart, "candles" | "exits"> {
  readonly fills: readonly DrawnFill[];
  /** Stops and take-profits are drawn only during it. */
  readonly trade?: Pick<TradeView, "entryMs" | "exitMs" | "entryPrice">;
  /** The indexes of the candles to show at first; the latest if left out. */
  readonly firstSight?: IRange<number>;
}

type Slot = Candle & { readonly time: UTCTimestamp };

/** The library's chart of a strategy's candles. Its lines are fixed, and its data can be renewed. */
export class ChartSeries {
  readonly api: IChartApi;
  readonly #candles: ISeriesApi<"Candlestick">;
  readonly #volume: ISeriesApi<"Histogram">;
  readonly #lines: ReadonlyMap<string, ISeriesApi<"Line">>;
  readonly #steps: Readonly<Record<"Stop" | "Take-profit" | "Entry", ISeriesApi<"Line">>>;
  readonly #anchor: ISeriesApi<"Line">;
  readonly #fillMarkers: ISeriesMarkersPluginApi<Time>;
  readonly #startMarker: ISeriesMarkersPluginApi<Time>;
  readonly #levelLines = new Map<string, IPriceLine>();
  readonly #reach: PriceReach;
  #version = "";
  #slots: readonly Slot[] = [];
  #fills: readonly DrawnFill[] = [];

  constructor(
    element: HTMLElement,
    { candles, trade }: Drawing,
    lines: readonly ColouredLine[],
    timeText: (timeMs: number) => string,
  ) {
    const last = candles[candles.length - 1];
    const priceFormat = formatOf(last.close);
    const textOf = (seconds: number): string => timeText(seconds * 1e3);
    const spanNs = 100 * last.lengthMs * 1e6;
    const chart = candleChart(element, textOf, priceFormat, (seconds) => axisText(textOf(seconds), spanNs));
    const { api } = chart;
    this.api = api;
    this.#candles = chart.candles;
    api.timeScale().applyOptions({ lockVisibleTimeRangeOnResize: trade !== undefined });
    this.#reach = new PriceReach(this.#candles);
    const nearCandles = { autoscaleInfoProvider: (own: () => AutoscaleInfo | null) => this.#reach.nearPartOf(own()) };
    this.#candles.priceScale().applyOptions({ scaleMargins: { top: 0.08, bottom: 0.2 } });
    this.#volume = api.addSeries(HistogramSeries, { ...QUIET, priceScaleId: "volume", color: cssToken("market-soft") });
    this.#volume.priceScale().applyOptions({ scaleMargins: { top: 0.85, bottom: 0 } });
    this.#lines = new Map(
      lines.map(({ name, group, isPrice, colour }) => {
        const size = candles.findLast((candle) => candle.lines[name])?.lines[name] ?? 1;
        const options = { ...QUIET, priceFormat: isPrice ? priceFormat : formatOf(size), color: cssToken(colour) };
        const pane = isPrice ? 0 : 1 + panesOf(lines).indexOf(group);
        return [name, api.addSeries(LineSeries, { ...options, ...(isPrice && nearCandles), lineWidth: 1 }, pane)];
      }),
    );
    api.panes()[0].setStretchFactor(trade === undefined ? 3.5 : 5);
    // An indicator's pane is low, and would have no figure on its scale at the usual spacing.
    for (const pane of api.panes().slice(1)) pane.priceScale("right").applyOptions({ tickMarkDensity: 1.1 });
    const steps = (title: keyof typeof LEVEL_COLOURS): ISeriesApi<"Line"> =>
      api.addSeries(LineSeries, {
        ...QUIET,
        // Without a trade, the exits of long ago are not worth any room.
        ...(trade ? { title, lastValueVisible: true, ...nearCandles } : { autoscaleInfoProvider: () => null }),
        priceFormat,
        color: cssToken(LEVEL_COLOURS[title]),
        lineWidth: trade ? 2 : 1,
        lineStyle: LineStyle.Dashed,
        lineType: LineType.WithSteps,
      });
    this.#steps = { Stop: steps("Stop"), "Take-profit": steps("Take-profit"), Entry: steps("Entry") };
    // A marker needs a value of its series at its time, which a fill in the open candle finds in no other.
    this.#anchor = api.addSeries(LineSeries, { ...QUIET, priceFormat, lineVisible: false });
    this.#fillMarkers = createSeriesMarkers(this.#anchor, []);
    this.#startMarker = createSeriesMarkers(this.#candles, []);
  }

  show({ candles, exits, fills, trade }: Drawing): void {
    const last = candles[candles.length - 1];
    // A running chart is fetched again and again, mostly unchanged.
    const version = JSON.stringify([candles.length, last, exits.at(-1), fills.length, fills.at(-1), trade?.entryPrice]);
    if (version === this.#version) return;
    // New candles move the chart of the present along, but must not push a trade out of sight.
    const sight = trade !== undefined && this.#version !== "" ? this.api.timeScale().getVisibleLogicalRange() : null;
    this.#version = version;
    // The candle of a fresh fill has not closed yet.
    const slots = [...candles, { ...last, timeMs: last.timeMs + last.lengthMs }].map((candle) =>
      Object.assign({ time: (candle.timeMs / 1e3) as UTCTimestamp }, candle),
    );
    const closed = slots.slice(0, -1);
    this.#slots = slots;
    this.#fills = fills;
    this.#candles.setData(closed);
    this.#anchor.setData(slots.map(({ time, close }) => ({ time, value: close })));
    this.#volume.setData(closed.map(({ time, volume: value }) => ({ time, value })));
    for (const [name, series] of this.#lines) series.setData(withGaps(closed, ({ lines }) => lines[name]));

    const during = trade ? slots.slice(candleAt(slots, trade.entryMs), candleAt(slots, trade.exitMs) + 1) : slots;
    const exitsIn = ({ timeMs, lengthMs }: Slot): (typeof exits)[number] | undefined =>
      exits.findLast((each) => each.timeMs < timeMs + lengthMs);
    this.#steps.Stop.setData(withGaps(during, (slot) => exitsIn(slot)?.stop));
    this.#steps["Take-profit"].setData(withGaps(during, (slot) => exitsIn(slot)?.target));
    this.#steps.Entry.setData(withGaps(during, () => trade?.entryPrice));
    if (trade !== undefined) {
      const final = exitsIn(during.findLast((slot) => exitsIn(slot)?.stop ?? exitsIn(slot)?.target) ?? slots[0]);
      this.#reach.levels = namedLevels({ Stop: final?.stop, "Take-profit": final?.target });
    }
    this.#fillMarkers.setMarkers(fills.map((fill) => markerOf(fill, slots[candleAt(slots, fill.timeMs)].time)));
    const lastOfWarmUp = closed.findLast(({ isWarmUp }) => isWarmUp);
    const start = {
      position: "aboveBar",
      shape: "circle",
      size: 0.5,
      text: "Start",
      color: cssToken("text-3"),
    } as const;
    this.#startMarker.setMarkers(lastOfWarmUp ? [{ ...start, time: lastOfWarmUp.time }] : []);
    if (sight !== null) this.api.timeScale().setVisibleLogicalRange(sight);
  }

  /** Draws each of them across the chart, or at its edge if it is far from the candles. */
  showLevels(levels: Levels): void {
    this.#reach.levels = namedLevels(levels);
    for (const [title, colour] of Object.entries(LEVEL_COLOURS)) {
      const price = levels[title as keyof Levels];
      const line = this.#levelLines.get(title) ?? this.#candles.createPriceLine({ price: 0, color: cssToken(colour) });
      const isShown = price !== undefined;
      const isLast = title === "Last";
      this.#levelLines.set(title, line);
      line.applyOptions({
        price: price ?? 0,
        title: isLast || !isShown ? "" : title,
        lineStyle: isLast ? LineStyle.SparseDotted : LineStyle.Dashed,
        lineVisible: isShown,
        axisLabelVisible: isShown,
      });
    }
    // The library scales the prices again only when a series changes.
    this.#candles.applyOptions({});
  }

  /** The fill that a click has hit, if any. */
  fillAt({ x, y }: Point): DrawnFill | undefined {
    const distanceOf = ({ timeMs, price }: DrawnFill): number =>
      Math.hypot(
        (this.api.timeScale().timeToCoordinate(this.#slots[candleAt(this.#slots, timeMs)].time) ?? Infinity) - x,
        (this.#candles.priceToCoordinate(price) ?? Infinity) - y,
      );
    const near = this.#fills.filter((fill) => distanceOf(fill) < CLICK_PX);
    return near.sort((a, b) => distanceOf(a) - distanceOf(b)).at(0);
  }
}

function namedLevels(levels: Levels): NamedLevel[] {
  return Object.entries(LEVEL_COLOURS).flatMap(([title, colour]) => {
    const price = levels[title as keyof Levels];
    return price === undefined ? [] : [{ title, price, colour }];
  });
}

function formatOf(size: number): { type: "custom"; minMove: number; formatter: typeof plainText } {
  return {
    type: "custom",
    minMove: Number(`1e${Math.max(-14, Math.min(0, Math.floor(Math.log10(Math.abs(size) || 1)) - 6))}`),
    formatter: (value = 0) => plainText(Number(value.toFixed(13))),
  };
}

/** The library joins a line's values across those that are missing, so both edges of a gap are transparent. */
function withGaps(
  slots: readonly Slot[],
  valueOf: (slot: Slot) => number | undefined,
): { time: UTCTimestamp; value?: number; color?: string }[] {
  const values = slots.map(valueOf);
  const lastKnown = values.findLastIndex((value) => value !== undefined);
  return slots.map(({ time }, at) => {
    const value = values[at];
    const next = values.at(at + 1);
    if (value !== undefined && (next !== undefined || at === lastKnown)) return { time, value };
    const edge = value ?? next;
    return edge === undefined ? { time } : { time, value: edge, color: "transparent" };
  });
}

function markerOf({ price, side, label = "" }: DrawnFill, time: UTCTimestamp): SeriesMarker<Time> {
  const isBuy = side === "buy";
  return {
    time,
    price,
    text: label,
    color: cssToken(isBuy ? "gain" : "loss"),
    shape: isBuy ? "arrowUp" : "arrowDown",
    position: isBuy ? "atPriceBottom" : "atPriceTop",
  };
}
