import { labelText } from "../format.ts";
import { cssToken } from "../parts/series-chart.tsx";
import type { IntentRow, OrderView, SideName } from "../../src/runs/dashboard/state.ts";
import type { IPrimitivePaneView, ISeriesPrimitive, SeriesAttachedParameter, UTCTimestamp } from "lightweight-charts";

export interface OrderMarker {
  readonly time: UTCTimestamp;
  readonly priceTicks: number;
  readonly side: SideName;
  /** Set for an order that was cut or denied; otherwise the marker is a fill. */
  readonly refusal?: IntentRow;
}

const FEW_MARKERS = 60;
const ORDER_PX = 16;
const LABEL_GAP_PX = 12;

/** Draws fills and refusals as triangles that point at their price, and working orders as ticks at the right edge. */
export class OwnOrdersOverlay implements ISeriesPrimitive {
  readonly #colours = { buy: cssToken("gain"), sell: cssToken("loss"), refusal: cssToken("warning") };
  readonly #font = `11px ${cssToken("font")}`;
  readonly #views: IPrimitivePaneView[] = [
    {
      renderer: () => ({
        draw: (target) =>
          target.useMediaCoordinateSpace(({ context, mediaSize }) => this.#draw(context, mediaSize.width)),
      }),
    },
  ];
  #host: SeriesAttachedParameter | undefined;
  #markers: readonly OrderMarker[] = [];
  #orders: readonly OrderView[] = [];

  attached(host: SeriesAttachedParameter): void {
    this.#host = host;
  }

  paneViews(): IPrimitivePaneView[] {
    return this.#views;
  }

  /** Takes effect when the chart next paints. Refusals must be in order of time. */
  show(markers: readonly OrderMarker[], orders: readonly OrderView[]): void {
    this.#markers = markers;
    this.#orders = orders;
  }

  #draw(context: CanvasRenderingContext2D, width: number): void {
    if (this.#host === undefined) return;
    const { chart, series } = this.#host;
    for (const { side, priceTicks } of this.#orders) {
      const y = priceTicks === null ? null : series.priceToCoordinate(priceTicks);
      context.fillStyle = this.#colours[side];
      if (y !== null) context.fillRect(width - ORDER_PX, Math.round(y), ORDER_PX, 1);
    }
    context.font = this.#font;
    context.strokeStyle = this.#colours.refusal;
    const fillPx = this.#markers.length > FEW_MARKERS ? 3 : 5;
    const from = Number(chart.timeScale().getVisibleRange()?.from);
    let freeX = 0;
    for (const { time, priceTicks, side, refusal } of this.#markers) {
      if (time < from) continue;
      const x = chart.timeScale().timeToCoordinate(time);
      const y = series.priceToCoordinate(priceTicks);
      if (x === null || y === null || x < 0) continue;
      const size = (refusal === undefined ? fillPx : 4.5) * (side === "buy" ? 1 : -1);
      context.fillStyle = this.#colours[refusal === undefined ? side : "refusal"];
      context.beginPath();
      context.moveTo(x, y);
      context.lineTo(x - size, y + 2 * size);
      context.lineTo(x + size, y + 2 * size);
      context.closePath();
      if (refusal === undefined) {
        context.fill();
        continue;
      }
      context.stroke();
      // Labels run along the top, clear of the candles and of each other.
      if (x < freeX) continue;
      const label = labelText(refusal.rule === null ? refusal.verdict : `${refusal.verdict}: ${refusal.rule}`);
      freeX = x + context.measureText(label).width + LABEL_GAP_PX;
      if (freeX > width) continue;
      context.fillRect(x, 6, 1, 14);
      context.fillText(label, x + 4, 16);
    }
  }
}
