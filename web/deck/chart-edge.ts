import { priceText } from "../format.ts";
import type { Flight } from "../session/flight.ts";
import { cssToken, sizedContext } from "../parts/drawing.ts";
import { barStart, barTime } from "./bar-time.ts";
import { drawMarker, markerColours, markersOf } from "./order-markers.ts";
import type { BarRow } from "../../src/runs/dashboard/state.ts";
import type { IChartApi, ISeriesApi } from "lightweight-charts";

/** The pane of the prices, as the library last painted it. */
interface Pane {
  /** The start of the library's last bar, which it leaves blank. */
  readonly fromNs: number;
  readonly width: number;
  readonly height: number;
  readonly fillPx: number;
}

interface Strip extends Pane {
  readonly left: number;
  readonly axisPx: number;
  /** Of the bar of `fromNs`. */
  readonly firstX: number;
  readonly spacing: number;
}

const ORDER_PX = 16;
const MARKER_PX = 6;
const LABEL_PX = 16;
const LABEL_INDENT_PX = 10;
const DOT_GAP_PX = 5;

/**
 * The library can only paint the whole chart, which takes longer than all other live panels together. So it is given
 * news a few times a second, and this strip over its right edge has the rest live: the open bar and any after
 * it, their markers, the working orders, and the labels of the last price and the cost.
 */
export class ChartEdge {
  readonly #canvas: HTMLCanvasElement;
  readonly #api: IChartApi;
  readonly #candles: ISeriesApi<"Candlestick">;
  readonly #colours = {
    ...markerColours(),
    market: cssToken("market"),
    panel: cssToken("panel"),
    text: cssToken("text"),
  };
  readonly #font = `11px ${cssToken("font")}`;
  #flight: Flight | undefined;
  #strip: Strip | undefined;

  constructor(canvas: HTMLCanvasElement, api: IChartApi, candles: ISeriesApi<"Candlestick">) {
    this.#canvas = canvas;
    this.#api = api;
    this.#candles = candles;
  }

  show(flight: Flight): void {
    this.#flight = flight;
    this.#paint();
  }

  fit(pane: Pane): void {
    if (this.#flight === undefined) return;
    const scale = this.#api.timeScale();
    const spacing = scale.options().barSpacing;
    const firstX = scale.timeToCoordinate(barTime(this.#flight.run, pane.fromNs)) ?? pane.width;
    const left = Math.max(0, Math.floor(Math.min(pane.width - ORDER_PX, firstX - spacing / 2 - MARKER_PX)));
    const axisPx = this.#candles.priceScale().width();
    this.#strip = { ...pane, left, axisPx, firstX, spacing };
    Object.assign(this.#canvas.style, {
      left: `${left}px`,
      width: `${pane.width + axisPx - left}px`,
      height: `${pane.height}px`,
    });
    this.#paint();
  }

  #paint(): void {
    const [flight, strip] = [this.#flight, this.#strip];
    if (flight === undefined || strip === undefined) return;
    const { run, history, desk, market, now } = flight;
    const { fromNs, left, width, height, axisPx, firstX, spacing, fillPx } = strip;
    const context = sizedContext(this.#canvas, { width: width + axisPx - left, height, alpha: true });
    context.translate(-left, 0);
    context.clearRect(0, 0, width + axisPx + 1, height + 1);
    this.#canvas.setAttribute("data-event", String(now.event));

    const bars = history.bars
      .slice(history.bars.findLastIndex(({ timeNs }) => timeNs < fromNs) + 1)
      .filter((bar) => bar.market === market);
    const markers = markersOf(flight, fromNs);
    for (const [index, bar] of bars.entries()) {
      const x = firstX + index * spacing;
      if (x >= width) break;
      this.#drawCandle(context, bar, { x: Math.round(x), spacing });
      for (const marker of markers)
        if (marker.timeNs === barStart(run, bar.timeNs))
          drawMarker(context, marker, { x, y: this.#yOf(marker.priceTicks), fillPx, colours: this.#colours });
    }
    for (const order of desk?.orders ?? []) {
      if (order.market !== market || order.priceTicks === null) continue;
      context.fillStyle = this.#colours[order.side];
      context.fillRect(width - ORDER_PX, this.#yOf(order.priceTicks), ORDER_PX, 1);
    }
    const last = bars.at(-1);
    if (last === undefined) return;
    context.fillStyle = this.#colours.text;
    const lastY = this.#yOf(last.close);
    for (let x = width - ORDER_PX - DOT_GAP_PX; x > firstX + bars.length * spacing; x -= DOT_GAP_PX)
      context.fillRect(x, lastY, 1, 1);
    this.#drawLabels(context, flight, { strip, lastTicks: last.close });
  }

  #drawCandle(context: CanvasRenderingContext2D, bar: BarRow, { x, spacing }: { x: number; spacing: number }): void {
    const [open, high, low, close] = [bar.open, bar.high, bar.low, bar.close].map((ticks) => this.#yOf(ticks));
    // The library's bodies take four fifths of the spacing.
    const half = Math.max(0, Math.round(0.4 * spacing - 1));
    const [top, size] = [Math.min(open, close), Math.abs(open - close)];
    context.fillStyle = this.#colours.market;
    context.fillRect(x, high, 1, low - high + 1);
    context.fillRect(x - half, top, 2 * half + 1, size + 1);
    context.fillStyle = this.#colours.panel;
    if (bar.close >= bar.open && half > 0 && size > 1) context.fillRect(x - half + 1, top + 1, 2 * half - 1, size - 1);
  }

  /** The last price stays in sight even before the scale has followed it, and the cost makes way for it. */
  #drawLabels(
    context: CanvasRenderingContext2D,
    flight: Flight,
    { strip, lastTicks }: { strip: Strip; lastTicks: number },
  ): void {
    const draw = (ticks: number, y: number, colour: string): void => {
      context.fillStyle = colour;
      context.fillRect(strip.width, y - LABEL_PX / 2, strip.axisPx, LABEL_PX);
      context.fillStyle = this.#colours.panel;
      const text = priceText(flight.run, flight.market, ticks);
      context.fillText(text, strip.width + LABEL_INDENT_PX, y + 4, strip.axisPx - LABEL_INDENT_PX);
    };
    context.font = this.#font;
    const lastY = Math.max(LABEL_PX / 2, Math.min(strip.height - LABEL_PX / 2, this.#yOf(lastTicks)));
    draw(lastTicks, lastY, this.#colours.text);
    const costTicks = flight.position?.costTicks ?? null;
    if (costTicks === null) return;
    const y = this.#yOf(costTicks);
    draw(costTicks, y < lastY ? Math.min(y, lastY - LABEL_PX) : Math.max(y, lastY + LABEL_PX), this.#colours.market);
  }

  #yOf(ticks: number): number {
    return Math.round(this.#candles.priceToCoordinate(ticks) ?? NaN);
  }
}
